// Prints the flags, configuration types and feature gates of Go programs as JSON. tests/new_version/schemas.py runs it.
//
// It reads source code, and compiles nothing. Unlike --help, the source also has the hidden and deprecated flags.
// Its argument is a file with the request, followed by the output of go list -deps -json.
package main

import (
	"encoding/json"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"log"
	"os"
	"path/filepath"
	"regexp"
	"slices"
)

type request struct {
	Minor    string               // such as 1.37
	Programs map[string]string    // the main package of each program
	Configs  map[string][2]string // the package and the type of its configuration file
}

type listedPackage struct {
	ImportPath, Name, Dir string
	GoFiles, Imports      []string
	ImportMap             map[string]string
	Standard              bool
}

// Only a package that is or imports one of these can define flags or feature gates.
var relevantPath = regexp.MustCompile(`(^|/)(p?flag|cobra|featuregate|client-go/features)$`)

type source struct {
	positions *token.FileSet
	packages  map[string]*types.Package
	files     map[string][]*ast.File // only of relevant packages, like the next two
	bodies    map[*types.Func]*ast.BlockStmt
	info      *types.Info
}

type importer func(path string) *types.Package

func (find importer) Import(path string) (*types.Package, error) { return find(path), nil }

func (listed listedPackage) isRelevant() bool {
	if listed.Standard || listed.Name == "pflag" || listed.Name == "cobra" {
		return false
	}
	paths := append(listed.Imports, listed.ImportPath)
	return listed.Name == "main" || slices.ContainsFunc(paths, relevantPath.MatchString)
}

// load checks the types of a package. go list prints its dependencies before it.
func (s *source) load(listed listedPackage) {
	var files []*ast.File
	for _, name := range listed.GoFiles {
		file, err := parser.ParseFile(s.positions, filepath.Join(listed.Dir, name), nil, parser.SkipObjectResolution)
		check(err)
		files = append(files, file)
	}
	var info *types.Info
	if listed.isRelevant() {
		info = s.info
		s.files[listed.ImportPath] = files
	}
	config := types.Config{IgnoreFuncBodies: info == nil, Importer: importer(func(path string) *types.Package {
		if vendored, ok := listed.ImportMap[path]; ok {
			path = vendored
		}
		return s.packages[path]
	})}
	checked, err := config.Check(listed.ImportPath, s.positions, files, info)
	check(err)
	s.packages[listed.ImportPath] = checked
	for _, file := range s.files[listed.ImportPath] {
		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok {
				s.bodies[s.info.Defs[function.Name].(*types.Func)] = function.Body
			}
		}
	}
}

// constantText returns "" if the expression is no constant string.
func (s *source) constantText(expression ast.Expr) string {
	if value := s.info.Types[expression].Value; value != nil && value.Kind() == constant.String {
		return constant.StringVal(value)
	}
	return ""
}

func typeName(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Pointer:
		return typeName(t.Elem())
	case *types.Named:
		return t.Obj().Name()
	}
	return ""
}

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	file, err := os.Open(os.Args[1])
	check(err)
	input := json.NewDecoder(file)
	var wanted request
	check(input.Decode(&wanted))
	s := &source{
		positions: token.NewFileSet(),
		packages:  map[string]*types.Package{"unsafe": types.Unsafe},
		files:     map[string][]*ast.File{},
		bodies:    map[*types.Func]*ast.BlockStmt{},
		info: &types.Info{
			Types: map[ast.Expr]types.TypeAndValue{},
			Defs:  map[*ast.Ident]types.Object{},
			Uses:  map[*ast.Ident]types.Object{},
		},
	}
	for input.More() {
		var listed listedPackage
		check(input.Decode(&listed))
		if listed.ImportPath != "unsafe" {
			s.load(listed)
		}
	}
	flags := map[string]any{}
	for program, path := range wanted.Programs {
		flags[program] = s.findFlags(path)
	}
	configs := map[string]any{}
	for program, place := range wanted.Configs {
		if s.packages[place[0]] == nil {
			log.Fatalf("%s no longer imports %s; adapt CONFIGS in schemas.py", program, place[0])
		}
		configs[program] = describe(s.packages[place[0]].Scope().Lookup(place[1]).Type())
	}
	schema := map[string]any{"flags": flags, "configs": configs, "gates": s.findGates(wanted.Minor)}
	if plugins := s.findAdmissionPlugins(); plugins != nil {
		schema["admission_plugins"] = plugins
	}
	check(json.NewEncoder(os.Stdout).Encode(schema))
}
