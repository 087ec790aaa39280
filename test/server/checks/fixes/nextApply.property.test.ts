/**
 * Plays seeded histories on the recorded manifests: an apply, another manager's write, an edit by the user, the first
 * fix, and two more applies. The expected values come from the history itself, not from the merge or the simulation
 * under test.
 */
import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { ObjectFix } from "../../../../server/checks/fixes/fix.ts";
import { checkSnapshot } from "../../../../server/checks/resolutions/checkSnapshot.ts";
import {
  buildLiveValueEdits,
  findDispute,
  listProposals,
  type Proposal,
} from "../../../../server/checks/resolutions/public.ts";
import { simulateEdits } from "../../../../server/checks/resolutions/simulateEdits.ts";
import type { ObjectWithManagedFields } from "../../../../shared/apply/model.ts";
import { predictUpdate } from "../../../../shared/apply/predictUpdate.ts";
import { equalValues } from "../../../../shared/fieldpath/compare.ts";
import { equalPaths, type FieldPath, fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { printPath } from "../../../../shared/fieldpath/printPath.ts";
import { isList, isMap, type Value, type ValueList } from "../../../../shared/fieldpath/value.ts";
import type { Offer } from "../../../../shared/intents.ts";
import { toKeyPath } from "../../../../shared/manifest/keyPaths.ts";
import { withValueAtKeyPath } from "../../../../shared/manifest/setValue.ts";
import { toEarlierVersions } from "../../../../shared/ownership/model/history.ts";
import type { Snapshot } from "../../../../shared/ownership/model/snapshot.ts";
import { findAtomicAncestor } from "../../../../shared/ownership/owners/owners.ts";
import { predict } from "../../../../shared/ownership/prediction/predict.ts";
import { listValueChildren, typeAtPath, valueAtPath } from "../../../../shared/typed/atPath.ts";
import { cases, has, readCase } from "../../../cases/page.ts";
import { shallowHistoryOf } from "../../../support/commitHistory.ts";
import { readFixture } from "../../../support/fixture.ts";

const source = { from: "cluster", context: "test", namespace: "shop", namespaceAssumed: false } as const;

/** The recorded objects of built-in kinds that can be created, as they are before their first apply. */
const manifests = cases
  .filter((id) => has(id, "manifest.yaml"))
  .flatMap(
    (id) =>
      readFixture(
        `//- manifest manager=ci\n${readCase(id, "manifest.yaml").split(/^---$/m)[0]}\n//- live state=absent\n`,
      ).snapshots,
  )
  .filter(
    (snapshot) =>
      snapshot.kind.schemaSource !== "deduced" &&
      snapshot.object.kind !== "Secret" &&
      predict(snapshot).verdict === "creates",
  )
  .filter((snapshot) =>
    checkSnapshot(snapshot).every(({ severity }) => severity !== "error" && severity !== "warning"),
  );

function listFields(
  snapshot: Snapshot,
  path: FieldPath = [],
): readonly { snapshot: Snapshot; path: FieldPath; value: Value }[] {
  const { object, kind } = snapshot;
  const value = valueAtPath(object.value, path, kind.type) ?? null;
  const isAtomic = findAtomicAncestor(kind.type, [...path, { kind: "index", index: 0 }]) !== undefined;
  if (isAtomic || !(isMap(value) || isList(value))) return [{ snapshot, path, value }];
  return listValueChildren(value, typeAtPath(kind.type, path)).flatMap(({ element }) =>
    listFields(snapshot, [...path, element]),
  );
}

const fields = manifests.flatMap((snapshot) => listFields(snapshot));
const readField = ({ kind }: Snapshot, object: Value, path: FieldPath): Value | undefined =>
  valueAtPath(object, path, kind.type);

function withLive(snapshot: Snapshot, { object, managedFields }: Omit<ObjectWithManagedFields, "problems">): Snapshot {
  return {
    ...snapshot,
    live: { state: "live", live: { object, managedFields, problems: [] }, source, readAt: snapshot.now },
  };
}

function apply(snapshot: Snapshot, force = false): Snapshot {
  const { result, serverMessage } = predict(
    snapshot.applier.decided ? { ...snapshot, applier: { ...snapshot.applier, force } } : snapshot,
  );
  if (result === undefined) throw new Error(`the apply fails: ${serverMessage}`);
  return withLive(snapshot, result);
}

function readLive({ live }: Snapshot): ObjectWithManagedFields {
  if (live.state !== "live") throw new Error("not applied yet");
  return live.live;
}

function write(snapshot: Snapshot, path: FieldPath, value: Value, manager: string, subresource = ""): Snapshot {
  const live = readLive(snapshot);
  const { type, resetFields } = snapshot.kind;
  const object = withValueAtKeyPath(live.object, toKeyPath(live.object, path, type) ?? [], value);
  return withLive(snapshot, {
    object,
    managedFields: predictUpdate({ live, object, type, manager, subresource, resetFields }),
  });
}

function applyFix(snapshot: Snapshot, { edits }: Pick<ObjectFix, "edits">): Snapshot {
  const [edited] = simulateEdits([snapshot], edits) ?? [];
  if (edited === undefined) throw new Error("the edited text does not parse");
  return edited;
}

/** Edits the text, and records the text before the edit in one of the places that a base comes from. */
function edit(snapshot: Snapshot, path: FieldPath, value: Value, base: "earlier" | "committed" | "released"): Snapshot {
  const edits = buildLiveValueEdits(snapshot, { path, live: value });
  fc.pre(edits !== undefined);
  const before = snapshot.object.value;
  const evidence = {
    earlier: { earlier: toEarlierVersions(() => [before]) },
    committed: { committed: shallowHistoryOf([before]) },
    released: { release: { state: "contains", manifest: before } as const },
  };
  return { ...applyFix(snapshot, { edits }), ...evidence[base] };
}

/** The conflict's message and offers. Passes over a history that the server would reject for another reason. */
function readMenu(
  snapshot: Snapshot,
  path: FieldPath,
  isPicked = (_: Offer) => true,
): { message: string; first: Proposal; offers: readonly Offer[] } {
  const errors = checkSnapshot(snapshot).filter(({ severity }) => severity === "error");
  const [finding] = errors;
  fc.pre(errors.length === 1 && finding?.code === "apply-conflict" && equalPaths(finding.path, path));
  const { offers } = finding.contested ?? expect.unreachable(finding.message);
  const [{ intent } = expect.unreachable(finding.message)] = offers.filter(isPicked);
  const [first = expect.unreachable()] = listProposals(findDispute(snapshot, finding) ?? expect.unreachable(), intent);
  for (const { title } of offers) expect(title.length, title).toBeLessThanOrEqual(120);
  return { message: finding.message, first, offers };
}

/**
 * Carries out a proposal, and checks that the text still creates the object on an empty cluster. Forces only if it says
 * so.
 */
function takeAndApply(snapshot: Snapshot, path: FieldPath, { writes = [], leaving, options = [] }: Proposal): Snapshot {
  const changes =
    leaving === undefined
      ? writes.map((written) => ({ path: written.path, live: written.value }))
      : [{ path, live: undefined }];
  const fixed = applyFix(snapshot, {
    edits: changes.flatMap((change) => buildLiveValueEdits(snapshot, change) ?? expect.unreachable()),
  });
  expect(
    checkSnapshot({ ...fixed, live: { state: "absent", source } }).filter(({ severity }) => severity === "error"),
  ).toEqual([]);
  return apply(
    fixed,
    options.some(({ kind }) => kind === "force"),
  );
}

/** A new item, modelled on one of the list. */
function deriveItem(model: Value, name: string): Value | undefined {
  if (typeof model === "string") return `--${name}=1`;
  const key = isMap(model) ? ["name", "key", "host", "resources"].find((candidate) => model.has(candidate)) : undefined;
  return isMap(model) && key !== undefined ? new Map(model).set(key, key === "resources" ? [name] : name) : undefined;
}

const bases = fc.constantFrom("earlier", "committed", "released");
const lists = fields.flatMap(({ value, ...field }) =>
  isList(value) && deriveItem(value[0] ?? null, "") ? { ...field, items: value } : [],
);

test("the first fix of a shared list keeps both sides' changes, and the next apply needs no force", async () => {
  expect(new Set(lists.map(({ path }) => printPath(path))).size).toBeGreaterThan(2);
  const history = fc.record({
    list: fc.constantFrom(...lists),
    base: bases,
    action: fc.constantFrom("add", "remove", "replace"),
    index: fc.nat(),
    prepends: fc.boolean(),
  });
  await fc.assert(
    fc.property(history, ({ list: { snapshot, path, items }, base, action, index, prepends }) => {
      const [mine = null, theirs = null] = ["mine", "theirs"].map((name) => deriveItem(items[0] ?? null, name));
      const edited: ValueList = items.toSpliced(
        index % items.length,
        action === "add" ? 0 : 1,
        ...(action === "remove" ? [] : [mine]),
      );
      fc.pre(edited.length > 0);
      const shared = write(apply(snapshot), path, prepends ? [theirs, ...items] : [...items, theirs], "pool-operator");
      const conflicting = edit(shared, path, edited, base);
      const { message, first, offers } = readMenu(conflicting, path);
      expect(message).toMatch(/"pool-operator" added [^,]*theirs[^,]* to /);
      const applied = apply(takeAndApply(conflicting, path, first));
      const stored = readField(applied, readLive(applied).object, path);
      expect(isList(stored) && stored.filter((item) => !equalValues(item, theirs))).toEqual(edited);
      expect(stored).toHaveLength(edited.length + 1);
      for (const { intent, title } of offers)
        if (intent === "take-theirs" || intent === "leave") expect(title).toContain("drop your edit");
    }),
    { numRuns: 80 },
  );
});

test("the first fix that does not say that it drops an edit keeps it", async () => {
  const scalars = fields.filter(
    ({ path, value }) => typeof value === "string" && /\.(?:image|value)$|^\.data\./.test(printPath(path)),
  );
  await fc.assert(
    fc.property(
      fc.constantFrom(...scalars),
      bases,
      fc.constantFrom("kubectl-edit", "ops"),
      ({ snapshot, path, value }, base, manager) => {
        const conflicting = edit(write(apply(snapshot), path, `${value}-theirs`, manager), path, `${value}-mine`, base);
        const applied = apply(
          takeAndApply(conflicting, path, readMenu(conflicting, path, ({ dropsEdit }) => !dropsEdit).first),
        );
        expect(readField(applied, readLive(applied).object, path)).toBe(`${value}-mine`);
      },
    ),
    { numRuns: 40 },
  );
});

test("after Remove the autoscaler moves, and the next apply neither fails nor changes the count", async () => {
  const path = fieldPath("spec", "replicas");
  const scalable = fields.filter((field) => equalPaths(field.path, path));
  const scale = (snapshot: Snapshot, count: number): Snapshot =>
    write(snapshot, path, count, "kube-controller-manager", "scale");
  await fc.assert(
    fc.property(
      fc.constantFrom(...scalable),
      fc.option(bases),
      fc.integer({ min: 20, max: 40 }),
      ({ snapshot }, base, count) => {
        const scaled = scale(apply(snapshot), count);
        const conflicting = base === null ? scaled : edit(scaled, path, 19, base);
        const { first, offers } = readMenu(conflicting, path, ({ isRemoval }) => isRemoval === true);
        expect(offers[0]?.isRemoval === true).toBe(base === null);
        const applied = apply(scale(takeAndApply(conflicting, path, first), count + 3));
        expect(readField(applied, readLive(applied).object, path)).toBe(count + 3);
        expect(offers.find(({ intent }) => intent === "take-theirs")?.title).toMatch(/for now$|drop your edit/);
      },
    ),
    { numRuns: 20 },
  );
});
