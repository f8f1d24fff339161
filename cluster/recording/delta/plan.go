package delta

import (
	"fmt"
	"reflect"
	"slices"
	"time"
)

// planner assigns columns to the fields of a type.
type planner struct {
	names   []string
	without []string
}

// column returns a new column. The kind is part of its name, so that a field whose type has changed gets another one.
func (p *planner) column(path, kind string) int {
	p.names = append(p.names, path+" "+kind)
	return len(p.names) - 1
}

func (p *planner) field(t reflect.Type, path string) field {
	switch {
	case t == reflect.TypeFor[time.Time]():
		return number{p.column(path, "time"), timeToInt, timeFromInt}
	case t.Kind() == reflect.Slice && t.Elem().Kind() == reflect.Uint8:
		return text{p.column(path, "text")}
	}
	switch t.Kind() {
	case reflect.Bool:
		return number{p.column(path, "bool"), boolToInt, boolFromInt}
	case reflect.Int, reflect.Int8, reflect.Int16, reflect.Int32, reflect.Int64:
		return number{p.column(path, "int"), reflect.Value.Int, reflect.Value.SetInt}
	case reflect.Float64:
		return number{p.column(path, "float"), floatToInt, floatFromInt}
	case reflect.String:
		return text{p.column(path, "text")}
	case reflect.Struct:
		return p.structure(t, path+".")
	case reflect.Pointer:
		return optional{p.column(path, "pointer"), p.field(t.Elem(), path), t.Elem()}
	case reflect.Map:
		if t.Key().Kind() == reflect.String || t.Key().Kind() == reflect.Int32 {
			return table{p.column(path, "map"), p.field(t.Key(), path+".key"), p.field(t.Elem(), path+".value"), t}
		}
	case reflect.Slice:
		elem := t.Elem()
		if elem.Kind() == reflect.Pointer && elem.Elem().Kind() == reflect.Struct {
			return p.rows(t, elem.Elem(), path)
		}
		if elem.Kind() == reflect.Struct && elem != reflect.TypeFor[time.Time]() {
			return p.rows(t, elem, path)
		}
		return list{p.column(path, "list"), p.field(elem, path+".element"), t}
	}
	panic(fmt.Sprintf("delta: %s has type %s, which has no encoding", path, t))
}

// structure returns the encoding of the exported fields. prefix begins the names of their columns.
func (p *planner) structure(t reflect.Type, prefix string) structure {
	var s structure
	for i := range t.NumField() {
		f := t.Field(i)
		if name := prefix + f.Name; f.IsExported() && !slices.Contains(p.without, name) {
			s = append(s, member{i, p.field(f.Type, name)})
		}
	}
	return s
}

// identifying are the fields by which an element is found in the list before.
var identifying = []string{"ID", "Name", "Address", "Topic", "Partition"}

func (p *planner) rows(t, elem reflect.Type, path string) field {
	r := rows{column: p.column(path, "rows"), of: p.structure(elem, path+"."), elem: elem, list: t, pointers: t.Elem().Kind() == reflect.Pointer}
	for _, m := range r.of {
		if slices.Contains(identifying, elem.Field(m.at).Name) {
			r.id = append(r.id, m)
		}
	}
	return r
}
