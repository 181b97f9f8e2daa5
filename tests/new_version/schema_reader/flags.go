package main

import (
	"fmt"
	"go/ast"
	"go/types"
	"regexp"
	"strings"
)

// Functions of flag and pflag whose names tell the type, such as Int32VarP.
var typedDefinition = regexp.MustCompile(`^(Bool|Duration|Float\d+|Int\d*|Uint\d*|String)(Var)?P?$`)

// Functions of pflag for several values. A Slice splits its value at commas, and an Array does not.
var listDefinition = regexp.MustCompile(`^\w+(Array|Slice)(Var)?P?$`)
var listTypes = map[string]string{"Array": "repeated", "Slice": "list"}

// Implementations of pflag.Value, or their constructors, whose syntax the collection needs.
var valueTypes = map[string]string{
	"LangleSeparatedMapStringString": "thresholds",
	"MapStringString":                "pairs",
	"NamedCertKeyArray":              "repeated",
	"NewMapStringStringNoSplit":      "repeated pair",
	"ReservedMemoryVar":              "repeated",
	"StringSlice":                    "repeated", // of component-base, which does not split
	"flagSlice":                      "repeated", // of flannel
	"verbosityLevelPflag":            "uint32",
}

// texts has the values of those string variables that are known. Some flags get their names from arguments.
type texts map[types.Object]string

type flagFinder struct {
	*source
	flags   map[string]string
	visited map[string]bool
}

// findFlags returns the type of each flag that is defined in code which a main package reaches.
func (s *source) findFlags(path string) map[string]string {
	finder := flagFinder{s, map[string]string{}, map[string]bool{}}
	for _, file := range s.files[path] {
		finder.walk(file, texts{})
	}
	return finder.flags
}

func (f flagFinder) walk(root ast.Node, known texts) {
	for node := range ast.Preorder(root) {
		switch node := node.(type) {
		case *ast.AssignStmt:
			if name, ok := node.Lhs[0].(*ast.Ident); ok {
				known[f.info.ObjectOf(name)] = f.evaluate(node.Rhs[0], known)
			}
		case *ast.CallExpr:
			if function := f.findCallee(node); function != nil {
				f.record(function, node, known)
				f.follow(function, node, known)
			}
		}
	}
}

func (f flagFinder) findCallee(call *ast.CallExpr) *types.Func {
	name, _ := call.Fun.(*ast.Ident)
	if selector, ok := call.Fun.(*ast.SelectorExpr); ok {
		name = selector.Sel
	}
	function, _ := f.info.Uses[name].(*types.Func)
	return function
}

// follow walks the body of a function. For AddFlags of an interface, it walks each implementation in its package.
func (f flagFinder) follow(function *types.Func, call *ast.CallExpr, known texts) {
	body := f.bodies[function]
	if body == nil {
		for _, method := range f.findImplementations(function) {
			f.follow(method, call, known)
		}
		return
	}
	parameters := function.Signature().Params()
	arguments := texts{}
	key := function.FullName()
	for index := range min(parameters.Len(), len(call.Args)) {
		value := f.evaluate(call.Args[index], known)
		arguments[parameters.At(index)] = value
		key += "," + value
	}
	if !f.visited[key] {
		f.visited[key] = true
		f.walk(body, arguments)
	}
}

func (f flagFinder) findImplementations(method *types.Func) []*types.Func {
	receiver := method.Signature().Recv()
	if receiver == nil || !types.IsInterface(receiver.Type()) || !strings.HasPrefix(method.Name(), "AddFlag") {
		return nil
	}
	var found []*types.Func
	for candidate := range f.bodies {
		if candidate.Pkg() == method.Pkg() && candidate.Name() == method.Name() {
			found = append(found, candidate)
		}
	}
	return found
}

func (f flagFinder) record(function *types.Func, call *ast.CallExpr, known texts) {
	parameters := function.Signature().Params()
	arguments := map[string]ast.Expr{}
	for index := range min(parameters.Len(), len(call.Args)) {
		arguments[parameters.At(index).Name()] = call.Args[index]
	}
	name := f.evaluate(arguments["name"], known)
	if name == "" || f.bodies[function] != nil {
		return
	}
	// Programs copy single flags of libraries from the global set.
	isCopy := strings.HasSuffix(function.FullName(), "flag.Lookup") || function.FullName() == "(*flag.FlagSet).Lookup"
	if arguments["usage"] == nil && !isCopy {
		return
	}
	if match := typedDefinition.FindStringSubmatch(function.Name()); match != nil {
		f.flags[name] = strings.ToLower(match[1])
	} else if match := listDefinition.FindStringSubmatch(function.Name()); match != nil {
		f.flags[name] = listTypes[match[1]]
	} else if kind := f.findValueType(arguments["value"]); kind != "" {
		f.flags[name] = kind
	} else if f.flags[name] == "" {
		f.flags[name] = "any"
	}
}

// findValueType returns "" for an implementation of pflag.Value that is not in the table.
func (f flagFinder) findValueType(value ast.Expr) string {
	if call, ok := value.(*ast.CallExpr); ok {
		if constructor := f.findCallee(call); constructor != nil && valueTypes[constructor.Name()] != "" {
			return valueTypes[constructor.Name()]
		}
	}
	return valueTypes[typeName(f.info.TypeOf(value))]
}

// evaluate returns "" if the value is not known.
func (f flagFinder) evaluate(expression ast.Expr, known texts) string {
	if text := f.constantText(expression); text != "" {
		return text
	}
	switch expression := expression.(type) {
	case *ast.Ident:
		return known[f.info.Uses[expression]]
	case *ast.CallExpr:
		if types.ExprString(expression.Fun) != "fmt.Sprintf" {
			return ""
		}
		var values []any
		for _, argument := range expression.Args {
			value := f.evaluate(argument, known)
			if value == "" {
				return ""
			}
			values = append(values, value)
		}
		return fmt.Sprintf(values[0].(string), values[1:]...)
	}
	return ""
}
