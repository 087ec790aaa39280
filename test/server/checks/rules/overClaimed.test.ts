import { describe, test } from "vitest";
import { checkDiagnostics, checkFix } from "../../../support/check.ts";

describe("over-claimed", () => {
  const exported = (marks: string, field: string): string => `
//- manifest manager=ci levels=over-claimed:warning
kind: Deployment
metadata:
  name: web
  namespace: shop
${marks}spec:
${field}
//- live state=denied
`;
  const mark = '  uid: "1"\n';
  const marks = `${mark}  annotations:\n    deployment.kubernetes.io/revision: "3"\n`;

  test("a default value in an export is reported", () =>
    checkDiagnostics(
      exported(marks, "  progressDeadlineSeconds: 600\n  ^^^^^^^^^^^^^^^^^^^^^^^ warning over-claimed 💡 600"),
    ));
  test("not reported with only one sign of an export, or for a non-default value", () => {
    checkDiagnostics(exported(mark, "  progressDeadlineSeconds: 600"));
    checkDiagnostics(exported(marks, "  progressDeadlineSeconds: 601"));
  });
  test("the fix removes the field", () =>
    checkFix(
      exported(marks, "  paused: true\n  progressDeadlineSeconds: 600 # as it was"),
      "remove-field",
      `kind: Deployment\nmetadata:\n  name: web\n  namespace: shop\n${marks}spec:\n  paused: true\n`,
    ));
});
