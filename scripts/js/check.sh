#!/usr/bin/env bash
# Lints and type-checks the check page's modules, and the scripts of the shop's page. Those that are listed as untyped have no JSDoc types;
# tsc follows imports, so the others import none of them.
set -euo pipefail
cd "$(dirname "$0")/../.."

untyped=(bytes checkpoint concerns custody dom ed25519 format goods handover link main members merkle parties piece policy sha2 verdict verify words)
files=()
for file in ledger/report/check/js/*.js; do
	[[ " ${untyped[*]} " == *" $(basename "$file" .js) "* ]] || files+=("$file")
done

tools=scripts/js/node_modules/.bin
[ -x $tools/tsc ] && [ -d scripts/js/node_modules/axe-core ] || npm ci --prefix scripts/js --ignore-scripts --no-audit --no-fund
$tools/eslint --config scripts/js/eslint.config.js "${files[@]}"
$tools/tsc --checkJs --allowJs --noEmit --strict --target es2022 --module es2022 --lib es2022 "${files[@]}"

shop=(cmd/custody/internal/web/{assets/start,shop/assets/scan,site/assets/{live,progress}}.js)
$tools/eslint --config scripts/js/eslint.config.js --global document,window,fetch,setTimeout,clearTimeout,location,addEventListener,DOMParser,AbortSignal "${shop[@]}"
$tools/tsc --checkJs --allowJs --noEmit --strict --target es2022 --module es2022 --moduleDetection force --lib es2022,dom,dom.iterable "${shop[@]}"
