import { expect, test } from "vitest";
import {
  type ChangeExtent,
  measureChangeExtent,
} from "../../../../../shared/ownership/prediction/fields/changedFields.ts";
import { readFixture } from "../../../../support/fixture.ts";

const sources = (token: string): string => `      volumes:
        - name: v # @ci
          projected:
            sources: # @ci
              - serviceAccountToken: { ${token} }
            defaultMode: 420
`;
const container = (memory: string): string => `      containers:
        - name: app # @ci
          resources:
            limits:
              memory: ${memory} # @ci
`;

function extent(replicas: number, here: string, live: string): Pick<ChangeExtent, "fields" | "rollsOut"> | undefined {
  const [snapshot] = readFixture(`
//- manifest manager=ci
kind: Deployment
spec:
  replicas: ${replicas}
  template:
    spec:
${here.replaceAll(" # @ci", "").replace("            defaultMode: 420\n", "")}
//- live
spec:
  replicas: 2 # @ci
  template:
    spec:
${live}
`).snapshots;
  const measured = snapshot && measureChangeExtent(snapshot);
  return measured && { fields: measured.fields, rollsOut: measured.rollsOut };
}

test.each<[string, ReturnType<typeof extent>, Parameters<typeof extent>]>([
  ["a field of the template", { fields: 1, rollsOut: true }, [2, container("2Gi"), container("1Gi")]],
  ["a field beside it", { fields: 1, rollsOut: false }, [3, container("1Gi"), container("1Gi")]],
  [
    "a field restored by defaulting is no change",
    { fields: 1, rollsOut: false },
    [3, sources("path: t"), sources("path: t, expirationSeconds: 3600")],
  ],
  [
    "a quantity in another unit is written without a rollout",
    { fields: 1, rollsOut: false },
    [2, container("1073741824"), container("1Gi")],
  ],
])("%s", (_, expected, parts) => expect(extent(...parts)).toEqual(expected));

test("a default that the applier owns and no longer sends is no change, since the server sets it again", () => {
  const live = `${container("1Gi")}          terminationMessagePolicy: File # @ci
      dnsPolicy: ClusterFirst # @ci
      schedulerName: default-scheduler # @ci
`;
  expect(extent(3, container("1Gi"), live)).toEqual({ fields: 1, rollsOut: false });
  expect(extent(3, container("1Gi"), live.replace("ClusterFirst", "Default"))).toEqual({ fields: 2, rollsOut: true });
});
