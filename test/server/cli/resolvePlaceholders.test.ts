import { expect, test } from "vitest";
import { setUp } from "../../support/resolve.ts";

test("a placeholder is not given as the value that the apply writes", async () => {
  const { runJson } = setUp(
    "kind: ConfigMap\ndata:\n  mode: fast\n  token: <TOKEN>\n",
    "data:\n  mode: slow   # @kubectl-edit=Update\n  token: abc   # @ci\n",
  );
  const { consequences } = await runJson("resolve --choose mode=keep-mine");
  expect(consequences.map(({ text }: { text: string }) => text)).toEqual([
    'changes data.mode from "slow" to "fast"',
    "may change data.token, whose value is known only at apply time",
  ]);
});
