// Syncs objects with Argo CD's own engine. This program does the application controller's part: it adds the tracking annotation, reads the
// live objects, and turns the Application's sync options into options of the engine. RespectIgnoreDifferences is not part of the engine.
// Usage: argocd-application-controller KUBECONFIG APPLICATION <objects.yaml
// APPLICATION is the Application as JSON; its status.resources is what was synced last. The program prints the new status.resources.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/argoproj/gitops-engine/pkg/health"
	"github.com/argoproj/gitops-engine/pkg/sync"
	"github.com/argoproj/gitops-engine/pkg/sync/common"
	"github.com/argoproj/gitops-engine/pkg/utils/kube"
	"github.com/argoproj/gitops-engine/pkg/utils/tracing"
	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

type application struct {
	Metadata struct {
		Name        string
		Annotations map[string]string
	}
	Spec struct {
		Destination struct{ Namespace string }
		SyncPolicy  struct {
			Automated   struct{ Prune bool }
			SyncOptions []string
		}
	}
	Status struct{ Resources []resource }
}

type resource struct {
	Group     string `json:"group"`
	Version   string `json:"version"`
	Kind      string `json:"kind"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
}

var kubectl = &kube.KubectlCmd{Log: logr.Discard(), Tracer: tracing.NopTracer{}}

func main() {
	if len(os.Args) != 3 {
		fmt.Fprintln(os.Stderr, "usage: argocd-application-controller KUBECONFIG APPLICATION <objects.yaml")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2]); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run(kubeconfig, applicationJSON string) error {
	var app application
	if err := json.Unmarshal([]byte(applicationJSON), &app); err != nil {
		return err
	}
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return err
	}
	config.QPS, config.Burst = 100, 300
	input, err := io.ReadAll(os.Stdin)
	if err != nil {
		return err
	}
	targets, err := kube.SplitYAML(input)
	if err != nil {
		return err
	}
	var resources []resource
	for _, target := range targets {
		resources = append(resources, track(app, target))
	}
	if err := complete(config, app, targets, resources); err != nil {
		return err
	}
	return json.NewEncoder(os.Stdout).Encode(resources)
}

// track sets the tracking annotation of a target and returns its entry for status.resources.
func track(app application, target *unstructured.Unstructured) resource {
	kind := target.GroupVersionKind()
	id := fmt.Sprintf("%s:%s/%s:%s/%s", app.Metadata.Name, kind.Group, kind.Kind, target.GetNamespace(), target.GetName())
	annotations := target.GetAnnotations()
	if annotations == nil {
		annotations = map[string]string{}
	}
	annotations["argocd.argoproj.io/tracking-id"] = id
	target.SetAnnotations(annotations)
	return resource{kind.Group, kind.Version, kind.Kind, target.GetNamespace(), target.GetName()}
}

// reconcile pairs each target with its live object. A live object without a target is a candidate for pruning.
func reconcile(config *rest.Config, targets []*unstructured.Unstructured, now, before []resource) (sync.ReconciliationResult, error) {
	state := sync.ReconciliationResult{Target: targets}
	removed := slices.DeleteFunc(slices.Clone(before), func(one resource) bool { return slices.Contains(now, one) })
	for index, one := range slices.Concat(now, removed) {
		kind := schema.GroupVersionKind{Group: one.Group, Version: one.Version, Kind: one.Kind}
		live, err := kubectl.GetResource(context.Background(), config, kind, one.Name, one.Namespace)
		if err != nil && !apierrors.IsNotFound(err) {
			return state, err
		}
		if index < len(now) {
			state.Live = append(state.Live, live)
		} else if live != nil {
			state.Target, state.Live = append(state.Target, nil), append(state.Live, live)
		}
	}
	return state, nil
}

func options(app application) []sync.SyncOpt {
	has := func(option string) bool { return slices.Contains(app.Spec.SyncPolicy.SyncOptions, option) }
	migrated := app.Metadata.Annotations["argocd.argoproj.io/client-side-apply-migration-manager"]
	if migrated == "" {
		migrated = common.DefaultClientSideApplyMigrationManager
	}
	chosen := []sync.SyncOpt{
		sync.WithLogr(logr.Discard()),
		sync.WithHealthOverride(alwaysHealthy{}),
		sync.WithPrune(app.Spec.SyncPolicy.Automated.Prune),
		sync.WithManifestValidation(!has("Validate=false")),
		sync.WithReplace(has("Replace=true")),
		sync.WithServerSideApply(has("ServerSideApply=true")),
		sync.WithServerSideApplyManager("argocd-controller"),
		sync.WithClientSideApplyMigration(!has("ClientSideApplyMigration=false"), migrated),
	}
	if has("CreateNamespace=true") {
		isMissing := func(_, live *unstructured.Unstructured) (bool, error) { return live == nil, nil }
		chosen = append(chosen, sync.WithNamespaceModifier(isMissing))
	}
	return chosen
}

// complete advances the operation wave by wave, each time with fresh live objects, until it ends.
func complete(config *rest.Config, app application, targets []*unstructured.Unstructured, resources []resource) error {
	phase, message, startedAt := common.OperationRunning, "", metav1.Now()
	var results []common.ResourceSyncResult
	for step := 0; step < 50 && !phase.Completed(); step++ {
		state, err := reconcile(config, targets, resources, app.Status.Resources)
		if err != nil {
			return err
		}
		chosen := append(options(app), sync.WithInitialState(phase, message, results, startedAt))
		// The engine's apply loads the OpenAPI schema by itself.
		operation, cleanup, err := sync.NewSyncContext("test", state, config, config, kubectl, app.Spec.Destination.Namespace, nil, chosen...)
		if err != nil {
			return err
		}
		operation.Sync()
		phase, message, results = operation.GetState()
		cleanup()
	}
	if !phase.Successful() {
		return errors.New(message)
	}
	return nil
}

// alwaysHealthy lets the next wave start: the test server runs no controllers that could make a workload healthy.
type alwaysHealthy struct{}

func (alwaysHealthy) GetResourceHealth(*unstructured.Unstructured) (*health.HealthStatus, error) {
	return &health.HealthStatus{Status: health.HealthStatusHealthy}, nil
}
