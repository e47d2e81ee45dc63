package main

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"
	"github.com/santhosh-tekuri/jsonschema/v6"

	"github.com/custodyledger/custodyledger/node/host/config"
)

var operations = flag.Bool("operations", false, "check against published schemas, which are downloaded with their makers' Go modules")

func must[T any](value T, err error) T {
	check(err)
	return value
}

// published reads a JSON file of a module.
func published(t *testing.T, module, path string) object {
	if !*operations {
		t.Skip("make operations-test runs this")
	}
	download := exec.Command("go", "mod", "download", "-json", module)
	download.Dir = t.TempDir()
	var found struct{ Dir string }
	check(json.Unmarshal(must(download.Output()), &found))
	return parse(must(os.ReadFile(filepath.Join(found.Dir, path))))
}

func parse(text []byte) object { return must(jsonschema.UnmarshalJSON(bytes.NewReader(text))).(object) }

func documents(path string) (all []object) {
	for text := range bytes.SplitSeq(must(os.ReadFile(path)), []byte("\n---\n")) {
		all = append(all, parse(must(yaml.YAMLToJSON(text))))
	}
	return all
}

// conforms also demands that the schema can refuse.
func conforms(t *testing.T, schema *jsonschema.Schema, document object) {
	t.Helper()
	if err := schema.Validate(document); err != nil {
		t.Error(err)
	}
	if document["misspelled"] = true; schema.Validate(document) == nil {
		t.Error("the schema takes an unknown key")
	}
}

func TestComposeFile(t *testing.T) {
	compiler := jsonschema.NewCompiler()
	check(compiler.AddResource("compose", published(t, "github.com/compose-spec/compose-go/v2@v2.16.2", "schema/compose-spec.json")))
	conforms(t, compiler.MustCompile("compose"), documents("../../deploy/compose/compose.yaml")[0])
}

func TestKubernetesManifests(t *testing.T) {
	definitions := published(t, "k8s.io/kubernetes@v1.34.4", "api/openapi-spec/swagger.json")["definitions"].(object)
	for _, definition := range definitions {
		if definition := definition.(object); definition["properties"] != nil {
			definition["additionalProperties"] = false // as kubectl's strict validation has it
		}
	}
	compiler := jsonschema.NewCompiler()
	check(compiler.AddResource("kubernetes", object{"definitions": definitions}))
	for _, path := range must(filepath.Glob("../../deploy/kubernetes/*.yaml")) {
		for _, manifest := range documents(path) {
			group := strings.NewReplacer(".k8s.io/", ".", "/", ".").Replace(manifest["apiVersion"].(string))
			if group == "v1" {
				group = "core.v1"
			}
			conforms(t, compiler.MustCompile(fmt.Sprintf("kubernetes#/definitions/io.k8s.api.%s.%s", group, manifest["kind"])), manifest)
			if manifest["kind"] == "ConfigMap" {
				must(config.Parse(path, []byte(manifest["data"].(object)["custodyd.yaml"].(string))))
			}
		}
	}
}

func TestSBOM(t *testing.T) {
	const base = "http://cyclonedx.org/schema/"
	compiler := jsonschema.NewCompiler()
	for _, name := range []string{"bom-1.6.schema.json", "spdx.schema.json", "jsf-0.82.schemax.json"} {
		schema := published(t, "github.com/CycloneDX/cyclonedx-go@v0.12.0", "schema/"+name)
		check(compiler.AddResource(base+strings.Replace(name, "schemax", "schema", 1), schema))
	}
	b := &build{release: describeCommit(), programs: []file{{name: "test", data: must(os.ReadFile(must(os.Executable())))}}}
	check(b.listLibraries())
	conforms(t, compiler.MustCompile(base+"bom-1.6.schema.json"), parse(b.sbom()))
}
