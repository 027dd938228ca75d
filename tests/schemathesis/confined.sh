#!/usr/bin/env bash
# The part of run.sh that runs in its namespaces. The node ends with this process.
set -euo pipefail
[ $$ = 1 ] || { echo "start run.sh instead" >&2; exit 2; }
cd /tmp
export MAILNODE_DATA=/tmp/data

/mailnode --hostname mail.example.org --bind 127.0.0.1 --port-offset 10000 --dns 127.0.0.1:9 --relay 127.0.0.1:9 \
  >log 2>&1 &
until /mailnode status >/dev/null 2>&1; do
  kill -0 $! || { cat log; exit 1; }
  sleep 0.2
done
/mailnode account add ann@example.org --generate >/dev/null
token=$(/mailnode api-token create schemathesis --role admin)

status=0
/tools/bin/python -c 'from schemathesis.cli import schemathesis; schemathesis()' --config-file /schemathesis.toml \
  run https://127.0.0.1:10443/api/v1/openapi.json --header "Authorization: Bearer $token" "$@" || status=$?
if grep -A 3 panicked log; then status=1; fi
/mailnode status >/dev/null
exit "$status"
