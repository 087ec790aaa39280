import { describe, test } from "vitest";
import { checkDiagnostics } from "../../../support/check.ts";

const printSharedFixture = (options: string, replicas: string, owners: string): string => `
//- manifest manager=ci ${options}
kind: Deployment
spec:
${replicas}
//- live
spec:
  replicas: 5        # ${owners}
`;
const held = "  replicas: 5\n  ^^^^^^^^ warning shared-field";

describe("shared-field", () => {
  test("off unless a severity is chosen", () =>
    checkDiagnostics(printSharedFixture("", "  replicas: 5", "@hpa=Update/scale")));
  test("names all co-owners except the applier", () =>
    checkDiagnostics(
      printSharedFixture(
        "levels=shared-field:warning",
        `${held} "hpa" and "ops" set replicas to the same value`,
        "@ci @hpa=Update/scale @ops",
      ),
    ));
  test("no finding for a sole owner", () =>
    checkDiagnostics(printSharedFixture("levels=shared-field:warning", "  replicas: 5", "@ci")));
  test("another value is a conflict", () =>
    checkDiagnostics(
      printSharedFixture("levels=shared-field:warning", "  replicas: 4\n  ^^^^^^^^ error apply-conflict 💡", "@ops"),
    ));
  test("no finding for client-side apply", () =>
    checkDiagnostics(printSharedFixture("levels=shared-field:warning with=client-side", "  replicas: 5", "@ops")));
  test("no finding for a placeholder", () =>
    checkDiagnostics(
      printSharedFixture("levels=shared-field:warning", "  replicas: <REPLICAS>", "@ops").replace(
        "replicas: 5 ",
        "replicas: <REPLICAS> ",
      ),
    ));
});
