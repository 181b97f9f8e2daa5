package main

import (
	"go/ast"
	"go/types"
	"go/version"
	"strings"
)

// findGates returns each feature gate with the value that it is locked to, or with nil.
func (s *source) findGates(minor string) map[string]any {
	gates := map[string]any{}
	for expression, checked := range s.info.Types {
		literal, ok := expression.(*ast.CompositeLit)
		if !ok {
			continue
		}
		table, ok := checked.Type.Underlying().(*types.Map)
		if !ok || typeName(table.Key()) != "Feature" || !strings.Contains(typeName(table.Elem()), "Spec") {
			continue
		}
		for _, element := range literal.Elts {
			entry := element.(*ast.KeyValueExpr)
			if name := s.constantText(entry.Key); name != "" && gates[name] == nil {
				gates[name] = s.findLock(entry.Value, minor)
			}
		}
	}
	return gates
}

// findLock reads one FeatureSpec, or a list of them in the order of their versions.
func (s *source) findLock(specs ast.Expr, minor string) any {
	var lock any
	for node := range ast.Preorder(specs) {
		spec, ok := node.(*ast.CompositeLit)
		if !ok || typeName(s.info.TypeOf(spec)) != "FeatureSpec" {
			continue
		}
		fields := map[string]string{}
		for _, element := range spec.Elts {
			field := element.(*ast.KeyValueExpr)
			value := types.ExprString(field.Value)
			if call, ok := field.Value.(*ast.CallExpr); ok {
				value = s.constantText(call.Args[0])
			}
			fields[types.ExprString(field.Key)] = value
		}
		if version.Compare("go"+fields["Version"], "go"+minor) > 0 {
			break
		}
		lock = nil
		if fields["LockToDefault"] == "true" {
			lock = fields["Default"] == "true"
		}
	}
	return lock
}
