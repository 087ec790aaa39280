/**
 * What kustomize-controller does around the merge. The cluster objects were recorded from real controllers.
 *
 * @module-tag slow
 */
import { describe, expect, test } from "vitest";
import { checkFleet, type Edits } from "../../support/fleet.ts";

const claimFile = "apps/base/web/pvc.yaml";
const deploymentFile = "apps/base/web/deployment.yaml";
const withoutForce: Edits = { "clusters/prod/apps.yaml": [/ {2}force: true\n/, ""] };

describe("force", () => {
  test("recreates a claim that would shrink", async () => {
    const { code, changes, findings, report } = await checkFleet("force-deletes-claim");
    expect(changes).toEqual(["apps: replace PersistentVolumeClaim data"]);
    expect(findings).toEqual([
      expect.stringMatching(/^warning recreates-object: Data loss: .* create it again: .*must be at least "5Gi"/),
    ]);
    expect([code, report.findings[0]?.dataLoss]).toEqual([1, true]);
  });

  test("deletes an object that is invalid by itself, and does not create it again", async () => {
    const { code, findings, report } = await checkFleet("force-deletes-claim", {
      [claimFile]: ["  name: data\n", "  name: data\n  labels: {tier: a b}\n"],
    });
    expect(findings).toEqual([
      expect.stringMatching(/^warning recreates-object: Data loss: .* fail to create it/),
      expect.stringMatching(/^error invalid-field/),
    ]);
    expect(report.units.flatMap(({ objects }) => objects.filter(({ deletedFirst }) => deletedFirst))).toMatchObject([
      { action: "fail" },
    ]);
    expect(code).toBe(1);
  });

  test.each([
    ["an invalid change", [claimFile, "2Gi", "3Gi"]],
    ["an immutable change", [claimFile, /ReadWriteOnce(.*)2Gi/s, "ReadWriteMany$15Gi"]],
  ] as const)(
    "fails after the deletion for %s if kubectl has written to the object",
    async (_, [file, old, replacement]) => {
      const entry =
        "{manager: kubectl-label, operation: Update, apiVersion: v1, fieldsType: FieldsV1, fieldsV1: {f:metadata: {f:labels: {f:a: {}}}}}";
      const { code, findings, report } = await checkFleet("force-deletes-claim", {
        [file]: [old, replacement],
        "live.yaml": [/(kind: PersistentVolumeClaim\n.*?managedFields:\n)/s, `$1    - ${entry}\n`],
      });
      expect(findings).toContainEqual(expect.stringMatching(/^error recreates-object: .*kubectl label.*next retry/));
      expect(findings).toContainEqual(expect.stringMatching(/Data loss/));
      expect(report.units.flatMap(({ objects }) => objects.filter(({ deletedFirst }) => deletedFirst))).toMatchObject([
        { action: "fail" },
      ]);
      expect(code).toBe(1);
    },
  );

  test("deletes nothing for a wrong type, but may still delete a claim beside it", async () => {
    const { changes, findings } = await checkFleet("force-deletes-claim", {
      [deploymentFile]: [/replicas: \d+/, "replicas: two"],
    });
    expect(changes.toSorted()).toEqual([
      "apps: fail Deployment web",
      "apps: replace PersistentVolumeClaim data (uncertain)",
    ]);
    expect(findings).toContainEqual(expect.stringMatching(/Data loss: Apply of apps may delete/));
  });
});

test("a failure defers other changes and deletions, but not an earlier batch", async () => {
  const { changes, run } = await checkFleet("force-deletes-claim", {
    ...withoutForce,
    "apps/base/web/kustomization.yaml": ["- service.yaml\n", "- role.yaml\n"],
    "apps/base/web/service.yaml": null,
    "apps/base/web/role.yaml":
      "apiVersion: rbac.authorization.k8s.io/v1\nkind: ClusterRole\nmetadata: {name: reader}\n",
    [deploymentFile]: [/replicas: \d+/, "replicas: 7"],
  });
  expect(changes.toSorted()).toEqual([
    "apps: create ClusterRole reader",
    "apps: delete Service web (deferred)",
    "apps: fail PersistentVolumeClaim data",
    "apps: update Deployment web (deferred)",
  ]);
  expect((await run("check -o markdown")).stdout).toMatch(
    /2 changes wait for a later apply.*A later apply .*will delete Service shop\/web/s,
  );
});

test("the dry run comes before kubectl's fields are taken over", async () => {
  const { code, findings, report } = await checkFleet("dry-run-before-takeover");
  expect(report.findings[0]?.resolutions).toMatchObject([
    { intent: "take-theirs", recommended: false, steps: [{ kind: "edit", edits: [{ newText: "81" }] }] },
    { intent: "keep-mine", recommended: false, steps: [{ kind: "command" }] },
  ]);
  expect(findings).toEqual([
    expect.stringMatching(/^error invalid-field: .*number of ports\[http\] was changed .* \(live 81, file 80\)/),
  ]);
  expect(code).toBe(1);
});

describe("an unknown field", () => {
  test("of a built-in kind is dropped, which deletes the intended one", async () => {
    const { code, changes, findings } = await checkFleet("unknown-field-dropped");
    expect([code, changes]).toEqual([0, ["apps: update Deployment web"]]);
    expect(findings.toSorted()).toEqual([
      expect.stringMatching(/^hint removes-field: .*will delete containers\[web\]\.env/),
      expect.stringMatching(/^warning unknown-field: .*Flux will leave this out: envs .* Did you mean env\?/),
    ]);
  });

  test("of a Role is sent, and fails", async () => {
    const role =
      "apiVersion: rbac.authorization.k8s.io/v1\nkind: Role\nmetadata: {name: reader, namespace: shop}\nrule: []\n";
    const { changes } = await checkFleet("suspended", { "infrastructure/namespaces.yaml": [/$/, `---\n${role}`] });
    expect(changes).toContain("infra: fail Role reader");
  });
});

test("an object without a namespace fails, and blocks the units that depend on it", async () => {
  const { code, findings, decisions } = await checkFleet("no-namespace");
  expect(findings).toEqual(
    expect.arrayContaining([
      expect.stringMatching(/^error namespace-required/),
      "information deferred-apply: Nothing of apps is applied: it waits for Kustomization infra, which will fail",
    ]),
  );
  expect([code, decisions]).toEqual([1, { apps: "blocked" }]);
});

describe("a suspended Kustomization", () => {
  test("is named in every report, and its changes are deferred", async () => {
    const { changes, decisions, run } = await checkFleet("suspended");
    expect([changes, decisions]).toEqual([["apps: update Deployment web (deferred)"], { apps: "nothing" }]);
    for (const format of ["text", "markdown", "github", "gitlab", "sarif"])
      expect((await run(`check -o ${format}`)).stdout, format).toContain(
        "Kustomization apps is suspended in the cluster",
      );
    expect((await run("diff")).stdout).toContain("(after apply, later)");
  });

  test("does not fail now", async () => {
    const { code, findings } = await checkFleet("suspended", { [deploymentFile]: [/replicas: \d+/, "replicas: two"] });
    expect(findings).toContainEqual(expect.stringMatching(/^warning wrong-type: A later apply of apps will fail/));
    expect(code).toBe(0);
  });

  test.each<[string, Edits]>([
    ["the file says suspend: false", { "clusters/prod/apps.yaml": [/$/, "  suspend: false\n"] }],
    [
      "kubectl suspended it, whose fields its parent removes",
      { "live.yaml": ["manager: flux\n", "manager: kubectl-patch\n"] },
    ],
  ])("resumes if %s", async (_, edits) => {
    expect((await checkFleet("suspended", edits)).changes).toEqual(["apps: update Deployment web"]);
  });
});

test("a unit whose objects are all replaced still has its deletions", async () => {
  const { changes, findings } = await checkFleet("all-objects-replaced");
  expect(changes).toContain("apps: delete PersistentVolumeClaim data");
  expect(findings).toContainEqual(
    expect.stringMatching(/Data loss: .*PersistentVolumeClaim shop\/data.*goes with HelmRelease shop\/shop/),
  );
});

test.each(["live.yaml", "live-after.yaml"])(
  "a field left by Helm is reported with the hand-over (%s)",
  async (file) => {
    const { run } = await checkFleet("left-by-helm", {}, { isFleet: false, inputs: "-f apps -f clusters", live: file });
    expect((await run("check")).stdout).toMatch(
      /! .*won't delete .*DB_HOST.*, left over from Helm.*To take over from Helm, get a preview and the patch from `kubectl ownership migrate --retire helm`/s,
    );
  },
);

test("a reinstall is reported at the HelmRelease, even if its chart cannot be rendered", async () => {
  const { report, changes } = await checkFleet("release-reinstall");
  expect(changes).toEqual(["apps: delete PersistentVolumeClaim data"]);
  expect(report.findings).toMatchObject([
    {
      code: "reinstalls-release",
      dataLoss: true,
      path: ".spec.storageNamespace",
      message: expect.stringMatching(
        /uninstall release shop, with PersistentVolumeClaim shop\/data, .*keep storageNamespace: shop$/,
      ),
    },
  ]);
});
