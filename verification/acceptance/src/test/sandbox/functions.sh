# What the scripts that start an engine share. They must run in a sandbox: see the script `sandbox`.
set -euo pipefail
[[ -n ${SANDBOX:-} && $(hostname) == sandbox ]] || { echo "Run $0 with \`sandbox enter\`." >&2; exit 2; }
cd "$SANDBOX"

# Starts a program that runs until the sandbox ends, with its output in NAME.log: daemon NAME COMMAND...
daemon() { setsid "${@:2}" </dev/null >"$SANDBOX/$1.log" 2>&1 & }

# Waits until a command succeeds, and otherwise shows the end of NAME.log: await NAME COMMAND...
await() {
    local end=$((SECONDS + 400))
    until "${@:2}" >/dev/null 2>&1; do
        ((SECONDS < end)) || { echo "$1 has not started:" >&2; tail -n 40 "$SANDBOX/$1.log" >&2; exit 1; }
        sleep 1
    done
}
