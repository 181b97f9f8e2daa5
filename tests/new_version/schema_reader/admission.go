package main

import (
	"go/ast"
	"slices"
)

// findAdmissionPlugins returns the names of all plugins of the API server. Other programs have none.
func (s *source) findAdmissionPlugins() []string {
	var names []string
	for _, file := range s.files["k8s.io/kubernetes/pkg/kubeapiserver/options"] {
		for node := range ast.Preorder(file) {
			variable, ok := node.(*ast.ValueSpec)
			if !ok || variable.Names[0].Name != "AllOrderedPlugins" {
				continue
			}
			for _, element := range variable.Values[0].(*ast.CompositeLit).Elts {
				names = append(names, s.constantText(element))
			}
		}
	}
	slices.Sort(names)
	return names
}
