package main

import (
	"go/types"
	"maps"
	"reflect"
	"strings"
)

// Types that decode themselves. Other such types accept any value.
var decodedTypes = map[string]string{"Duration": "duration", "Quantity": "quantity", "QuantityValue": "quantity"}

// describe returns what JSON a type accepts: the name of a scalar, [item], {"*": value} or {field: value}.
func describe(t types.Type) any {
	if pointer, ok := t.(*types.Pointer); ok {
		return describe(pointer.Elem())
	}
	if method, _, _ := types.LookupFieldOrMethod(t, true, nil, "UnmarshalJSON"); method != nil {
		if name, ok := decodedTypes[typeName(t)]; ok {
			return name
		}
		return "any"
	}
	switch t := t.Underlying().(type) {
	case *types.Basic:
		return t.Name()
	case *types.Slice:
		if describe(t.Elem()) == "byte" {
			return "string" // in Base64
		}
		return []any{describe(t.Elem())}
	case *types.Map:
		return map[string]any{"*": describe(t.Elem())}
	case *types.Struct:
		return describeFields(t)
	}
	return "any"
}

func describeFields(t *types.Struct) map[string]any {
	fields := map[string]any{}
	for index := range t.NumFields() {
		field := t.Field(index)
		name, _, _ := strings.Cut(reflect.StructTag(t.Tag(index)).Get("json"), ",")
		switch {
		case name == "-" || !field.Exported():
		case name != "":
			fields[name] = describe(field.Type())
		case field.Embedded():
			maps.Copy(fields, describe(field.Type()).(map[string]any))
		default:
			fields[field.Name()] = describe(field.Type())
		}
	}
	return fields
}
