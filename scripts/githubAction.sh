#!/usr/bin/env bash
# The step of action.yml. Inputs arrive as variables, so that none of them is interpreted by the shell.
set -euo pipefail

token=${INPUT_TOKEN:-}
unset INPUT_TOKEN
check=(node "$GITHUB_ACTION_PATH/dist/cli.cjs" check --recursive "--filename=$INPUT_PATH" "--fail-on=$INPUT_FAIL_ON")
[ -z "${INPUT_CHANGED_SINCE:-}" ] || check+=("--changed-since=$INPUT_CHANGED_SINCE")
while IFS= read -r argument; do
  [ -z "$argument" ] || check+=("$argument")
done <<<"${INPUT_ARGS:-}"

report=$(mktemp "$RUNNER_TEMP/field-ownership.XXXXXX")
status=0
"${check[@]}" --output=github "--markdown-file=$report" || status=$?
[ -s "$report" ] || echo "### Not checked: the job's log says why" >"$report"
cat "$report" >>"$GITHUB_STEP_SUMMARY"
echo "report=$report" >>"$GITHUB_OUTPUT"

if [ -n "$token" ] && [ -n "${PULL_REQUEST:-}" ]; then
  GH_TOKEN=$token gh pr comment "$PULL_REQUEST" --body-file "$report" ||
    echo "::warning::The comment was not posted. The token needs the permission pull-requests: write"
fi
exit "$status"
