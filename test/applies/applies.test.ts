/**
 * Recorded manifests and live objects with their real outcome: the field manager is inferred or left undecided as
 * recorded, and no conflict is reported where the next apply succeeded.
 */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { checkSnapshot } from "../../server/checks/resolutions/checkSnapshot.ts";
import { hashWithProcessKey } from "../../server/io/files/processDigest.ts";
import { printPath } from "../../shared/fieldpath/printPath.ts";
import { stringAt, type Value } from "../../shared/fieldpath/value.ts";
import type { ManifestObject } from "../../shared/manifest/model.ts";
import { maskSecret } from "../../shared/masking/maskSecret.ts";
import { toEarlierVersions } from "../../shared/ownership/model/history.ts";
import type { Snapshot } from "../../shared/ownership/model/snapshot.ts";
import { inferApplier } from "../../shared/ownership/owners/appliers/inferApplier.ts";
import { predict } from "../../shared/ownership/prediction/predict.ts";
import { documentsOf, kindOf, names, objectOf, savedLive, snapshot } from "../support/snapshots.ts";

interface Expected {
  readonly about: string;
  readonly manager: string | null;
  readonly applyWith: string | null;
  readonly force: boolean | null;
  readonly undecided: boolean;
  readonly quiet: boolean;
  /** The verdict of a server-side apply without findings, if it is not "unchanged". */
  readonly verdict?: string;
  readonly findings: readonly { readonly code: string; readonly path: string }[];
}

const root = path.resolve(import.meta.dirname, "../data/applies");

describe.each(readdirSync(root))("%s", (folder) => {
  const read = (file: string): string => readFileSync(path.join(root, folder, file), "utf8");
  const expected: Expected = JSON.parse(read("expect.json"));
  const hidden = (object: Value): Value => maskSecret(object, hashWithProcessKey);
  const live = hidden(objectOf(read("live.yaml")));
  const kind = kindOf(stringAt(live, "apiVersion") ?? "", stringAt(live, "kind") ?? "");
  const answer = savedLive(live);
  const mine = documentsOf(read("manifest.yaml")).flatMap((document) =>
    document.objects
      .filter((object) => names(object, live))
      .map((object) => ({ document, object: { ...object, value: hidden(object.value) } })),
  );
  const known = [
    ...mine.map(({ object }) => object.value),
    ...(existsSync(path.join(root, folder, "before.yaml")) ? [hidden(objectOf(read("before.yaml")))] : []),
  ];
  const duplicates = (object: ManifestObject): Partial<Pick<Snapshot, "duplicates">> => {
    const at = mine.findIndex((candidate) => candidate.object === object);
    const before = mine[at - 1]?.object.value;
    return mine.length < 2 ? {} : { duplicates: { before, after: mine[at + 1]?.object.value } };
  };
  const as = inferApplier({
    manifestObjects: mine.map(({ object }) => object.value),
    live: "live" in answer ? answer.live : undefined,
    kind,
    isNamespaceAssumed: kind.namespaced && mine[0]?.object.namespace === undefined,
    vote: undefined,
  });

  test(`inferred field manager: ${expected.about}`, () => {
    const found = as.decided
      ? { manager: as.manager, applyWith: as.with, force: as.force, undecided: false }
      : { manager: null, applyWith: null, force: null, undecided: mine.length > 0 };
    const { manager, applyWith, force, undecided } = expected;
    expect(found).toEqual({ manager, applyWith, force, undecided });
  });

  test("findings", () => {
    const found = mine
      .flatMap(({ document, object }) =>
        checkSnapshot({
          ...snapshot(document, object, answer, as, kind),
          earlier: toEarlierVersions(() => known),
          ...duplicates(object),
        }),
      )
      .map((finding) => ({ code: finding.code, path: printPath(finding.path) }));
    expect(new Set(found.map((finding) => JSON.stringify(finding)))).toEqual(
      new Set(expected.findings.map((finding) => JSON.stringify(finding))),
    );
  });

  if (expected.quiet && expected.applyWith === "server-side") {
    test("predicted verdict of the next apply", () => {
      const verdicts = mine.map(
        ({ document, object }) => predict(snapshot(document, object, answer, as, kind)).verdict,
      );
      expect(verdicts).toEqual(mine.map(() => expected.verdict ?? "unchanged"));
    });
  }
});
