// Builds a Flux Kustomization with Flux's own library and prints the objects. Variables come from postBuild.substitute only.
// Usage: flux-build [-strict] REPOSITORY <kustomization.yaml
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/fluxcd/pkg/kustomize"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"
)

func main() {
	strict := flag.Bool("strict", false, "fail on a variable without a value")
	flag.Parse()
	if flag.NArg() != 1 {
		fmt.Fprintln(os.Stderr, "usage: flux-build [-strict] REPOSITORY <kustomization.yaml")
		os.Exit(2)
	}
	if err := run(flag.Arg(0), *strict); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(repository string, strict bool) error {
	input, err := io.ReadAll(os.Stdin)
	if err != nil {
		return err
	}
	var kustomization unstructured.Unstructured
	if err := yaml.Unmarshal(input, &kustomization.Object); err != nil {
		return err
	}
	// The generator writes into the folder that it builds.
	root, err := os.MkdirTemp("", "flux-build")
	if err != nil {
		return err
	}
	defer os.RemoveAll(root)
	if err := os.CopyFS(root, os.DirFS(repository)); err != nil {
		return err
	}
	return build(root, kustomization, strict)
}

func build(root string, kustomization unstructured.Unstructured, strict bool) error {
	path, _, _ := unstructured.NestedString(kustomization.Object, "spec", "path")
	folder := filepath.Join(root, path)
	// As in `flux build`, the generator applies .sourceignore, which source-controller does in a cluster.
	if _, err := kustomize.NewGeneratorWithIgnore(root, ".git/", kustomization).WriteFile(folder); err != nil {
		return err
	}
	built, err := kustomize.SecureBuild(root, folder, false)
	if err != nil {
		return err
	}
	postBuild, substitutes, _ := unstructured.NestedMap(kustomization.Object, "spec", "postBuild")
	options := []kustomize.SubstituteOption{
		kustomize.SubstituteWithDryRun(true),
		kustomize.SubstituteWithStrict(strict),
		kustomize.SubstituteWithAlways(postBuild["substituteStrategy"] == "Always"),
	}
	for _, object := range built.Resources() {
		if substitutes {
			// The object is changed in place.
			if _, err := kustomize.SubstituteVariables(context.Background(), nil, kustomization, object, options...); err != nil {
				return err
			}
		}
		fmt.Printf("---\n%s", object.MustYaml())
	}
	return nil
}
