// These tests compare the exported API with baseline.txt; see docs/understand/compatibility.md. They need no cluster.
package althing_test

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const baselineHead = "# The exported API that each version 1.x must keep. api_test.go writes and checks it.\n"

var rewrite = flag.Bool("baseline.rewrite", false, "record the additions to the API in baseline.txt")

func TestProgramsThatUseTheReleasedApiStillCompile(t *testing.T) {
	var sources []string
	for _, name := range must(filepath.Glob("*.go")) {
		if !strings.HasSuffix(name, "_test.go") {
			sources = append(sources, string(must(os.ReadFile(name))))
		}
	}
	current := surfaceOf(sources...)
	baseline := strings.TrimSpace(strings.TrimPrefix(string(must(os.ReadFile("baseline.txt"))), baselineHead))
	if lost := missing(strings.Split(baseline, "\n"), current); len(lost) > 0 {
		t.Fatalf("users rely on these declarations, so keep and deprecate them:\n%s", strings.Join(lost, "\n"))
	}
	if *rewrite {
		check(os.WriteFile("baseline.txt", []byte(baselineHead+strings.Join(current, "\n")+"\n"), 0o644))
	}
}

func TestTheComparisonRejectsExactlyTheIncompatibleChanges(t *testing.T) {
	const released = `package p
		const (A Kind = iota; B)
		var ErrX = errors.New("x")
		type Kind int
		type Handler func(a, b int) error
		type Source interface { Read() }
		type View[T any] struct { Key string; hidden int }
		type Service struct { View[int] }
		func (v View[T]) Get(key string) T {}
		func Follow[T any](name string) {}`
	for change, breaks := range map[[2]string]bool{
		{"iota; B", "iota; C; B"}:                     true,
		{"ErrX", "ErrY"}:                              true,
		{"Kind int", "Kind string"}:                   true,
		{"a, b int", "a int"}:                         true,
		{"Read()", "Read(); Close()"}:                 true,
		{"Key string", "Key []byte"}:                  true,
		{"hidden int", "hidden []int"}:                true,
		{"{ View[int] }", "{}"}:                       true,
		{"v View", "v *View"}:                         true,
		{"key string", "key string, more ...int"}:     true,
		{"string) T", "string) (T, error)"}:           true,
		{"Follow[T any]", "Follow[T comparable]"}:     true,
		{"iota; B", "iota; B; C"}:                     false,
		{"key string", "name string"}:                 false,
		{"hidden int", "Added, other bool"}:           false,
		{"func Follow", "func New() {}; func Follow"}: false,
	} {
		changed := strings.Replace(released, change[0], change[1], 1)
		if lost := missing(surfaceOf(released), surfaceOf(changed)); len(lost) > 0 != breaks {
			t.Errorf("the change %q loses %q", change, lost)
		}
	}
}

func missing(baseline, current []string) []string {
	return slices.DeleteFunc(baseline, func(line string) bool { return slices.Contains(current, line) })
}

// surface has one line for each property of a package on which a program can rely.
type surface []string

func (s *surface) add(name *ast.Ident, format string, values ...any) {
	if name.IsExported() {
		*s = append(*s, strings.TrimSpace(fmt.Sprintf(format, values...)))
	}
}

func surfaceOf(sources ...string) []string {
	var s surface
	for _, source := range sources {
		for _, declaration := range must(parser.ParseFile(token.NewFileSet(), "", source, 0)).Decls {
			switch each := declaration.(type) {
			case *ast.FuncDecl:
				s.addFunction(each)
			case *ast.GenDecl:
				s.addGroup(each)
			}
		}
	}
	slices.Sort(s)
	return s
}

func (s *surface) addFunction(function *ast.FuncDecl) {
	receiver := ""
	if function.Recv != nil {
		if receiver = typesOf(function.Recv); !ast.IsExported(strings.TrimPrefix(receiver, "*")) {
			return
		}
		receiver = "(" + receiver + ") "
	}
	s.add(function.Name, "func %s%s%s", receiver, function.Name, strings.TrimPrefix(textOf(function.Type), "func"))
}

func (s *surface) addGroup(group *ast.GenDecl) {
	// A constant without a value repeats the type and the expression of the one before it.
	var defining *ast.ValueSpec
	for position, spec := range group.Specs {
		switch each := spec.(type) {
		case *ast.TypeSpec:
			s.addType(each)
		case *ast.ValueSpec:
			if group.Tok == token.VAR || len(each.Values) > 0 {
				defining = each
			}
			for i, name := range each.Names {
				text := textOf(defining.Type)
				if group.Tok == token.CONST && name.Name != "Version" {
					text += " = " + strings.ReplaceAll(textOf(defining.Values[i]), "iota", fmt.Sprint(position))
				}
				s.add(name, "%s %s %s", group.Tok, name, text)
			}
		}
	}
}

func (s *surface) addType(spec *ast.TypeSpec) {
	structure, isStruct := spec.Type.(*ast.StructType)
	if !isStruct {
		s.add(spec.Name, "type %s%s %s", spec.Name, parametersOf(spec.TypeParams), textOf(spec.Type))
		return
	}
	s.add(spec.Name, "type %s%s struct", spec.Name, parametersOf(spec.TypeParams))
	isComparable, hasExportedField := true, false
	for _, field := range structure.Fields.List {
		text := textOf(field.Type)
		isComparable = isComparable && !slices.ContainsFunc([]string{"[]", "map[", "func("}, func(prefix string) bool {
			return strings.HasPrefix(text, prefix)
		})
		if len(field.Names) == 0 && ast.IsExported(text) {
			s.add(spec.Name, "type %s embeds %s", spec.Name, text)
		}
		for _, name := range field.Names {
			if name.IsExported() {
				hasExportedField = true
				s.add(spec.Name, "type %s has %s %s", spec.Name, name, text)
			}
		}
	}
	// Only values that programs build themselves are compared, or are used as the keys of maps.
	if isComparable && hasExportedField {
		s.add(spec.Name, "type %s is comparable", spec.Name)
	}
}

// textOf omits the names of a function's parameters, because callers do not depend on them.
func textOf(expression ast.Expr) string {
	switch each := expression.(type) {
	case nil:
		return ""
	case *ast.FuncType:
		results := typesOf(each.Results)
		if each.Results.NumFields() > 1 {
			results = "(" + results + ")"
		}
		return strings.TrimSpace("func" + parametersOf(each.TypeParams) + "(" + typesOf(each.Params) + ") " + results)
	}
	return types.ExprString(expression)
}

func parametersOf(typeParameters *ast.FieldList) string {
	if typeParameters == nil {
		return ""
	}
	return "[" + typesOf(typeParameters) + "]"
}

func typesOf(fields *ast.FieldList) string {
	var texts []string
	if fields != nil {
		for _, field := range fields.List {
			texts = append(texts, slices.Repeat([]string{textOf(field.Type)}, max(1, len(field.Names)))...)
		}
	}
	return strings.Join(texts, ", ")
}
