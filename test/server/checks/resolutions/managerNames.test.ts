/**
 * Where the cluster holds no evidence about a field, the name of a program that has written it decides nothing.
 *
 * @module-tag nightly
 */

import * as fc from "fast-check";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { findDisputeAt } from "../../../../server/checks/resolutions/dispute.ts";
import { listProposals } from "../../../../server/checks/resolutions/proposals.ts";
import { recommendIntent } from "../../../../server/checks/resolutions/recommendation.ts";
import { fieldPath } from "../../../../shared/fieldpath/pathElement.ts";
import { fromPlainJson } from "../../../../shared/fieldpath/value.ts";
import { withReleasedManifest } from "../../../../shared/ownership/model/releaseState.ts";
import { managerProfiles } from "../../../../shared/ownership/owners/managerTable.ts";
import { readFixture } from "../../../support/fixture.ts";

const fields = [
  { kind: "Deployment", keys: ["spec", "replicas"], values: ["2", "3", "5"] },
  { kind: "ConfigMap", keys: ["data", "mode"], values: ["fast", "slow", "safe"] },
  { kind: "Pod", keys: ["spec", "tolerations"], values: ["[{key: a}]", "[{key: a}, {key: b}]", "[{key: c}]"] },
  { kind: "Service", keys: ["spec", "selector"], values: ["{app: a}", "{app: b}", "{app: a, tier: c}"] },
  { kind: "ResourceQuota", keys: ["spec", "hard", "memory"], values: ["4096Mi", "4Gi", "1Gi"] },
];

const history = fc
  .record({
    field: fc.constantFrom(...fields),
    base: fc.option(fc.nat(2), { nil: undefined }),
    mine: fc.nat(2),
    theirs: fc.nat(2),
    isForced: fc.boolean(),
  })
  .filter(({ mine, theirs }) => mine !== theirs);

type History = typeof history extends fc.Arbitrary<infer Drawn> ? Drawn : never;

function recommend({ field: { kind, keys, values }, base, mine, theirs, isForced }: History, manager: string) {
  const place = (value: string | undefined): string =>
    `${keys.map((key, depth) => `${"  ".repeat(depth)}${key}:`).join("\n")} ${value}`;
  const live = place(`${values[theirs]} # @${manager}=Update`);
  const [written = expect.unreachable()] = readFixture(
    `//- manifest manager=ci${isForced ? " force=on" : ""}\nkind: ${kind}\n${place(values[mine])}\n//- live\n${live}\n`,
  ).snapshots;
  const released = base === undefined ? undefined : fromPlainJson({ kind, ...parse(place(values[base])) });
  const dispute = findDisputeAt(
    released ? withReleasedManifest(written, "contains", released) : written,
    fieldPath(...keys),
  );
  return dispute && recommendIntent(dispute, (intent) => listProposals(dispute, intent).length > 0);
}

const namedProfiles = managerProfiles
  .filter(({ subresource, operation }) => subresource === undefined && operation !== "Apply")
  .map((profile) => ({ ...profile, name: profile.name.replaceAll("*", "x").replace("@", "-").replaceAll("/", "-") }));

// A person's edit and a former deployer have choices of their own, such as Take over.
const programs = namedProfiles.filter(({ kind }) =>
  ["autoscaler", "controller", "platform", "injector", "program", "library"].includes(kind),
);

// These platforms put their add-ons back, so a force would not hold. Their names withhold a recommendation, and add none.
const addOnManagers = ["eks", "cluster-version-operator"];

test.each(addOnManagers)("%s gets no recommendation", async (name) => {
  await fc.assert(
    fc.property(history, (drawn) => {
      expect(recommend(drawn, name)).toBeUndefined();
    }),
    { numRuns: 25 },
  );
});

test.each(programs.filter(({ name }) => !addOnManagers.includes(name)))(
  "$name gets the recommendation of an unknown name",
  async ({ name }) => {
    await fc.assert(
      fc.property(history, (drawn) => {
        expect(recommend(drawn, name)).toBe(recommend(drawn, "tuner"));
      }),
      { numRuns: 25 },
    );
  },
);

test("no name alone makes Leave the recommendation", async () => {
  await fc.assert(
    fc.property(history, fc.constantFrom(...namedProfiles), (drawn, { name }) => {
      expect(recommend(drawn, name)).not.toBe("leave");
    }),
    { numRuns: 500 },
  );
});
