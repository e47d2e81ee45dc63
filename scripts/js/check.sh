#!/usr/bin/env bash
# Lints and type-checks the check page's modules, the scripts of the shop's page and the manual's site, the examples of both APIs, and the TypeScript package, whose vectors it also runs. The modules listed as untyped
# are older than this check and have no JSDoc types. Do not add to the list.
set -euo pipefail
cd "$(dirname "$0")/../.."

untyped=(bytes checkpoint custody dom ed25519 format goods handover link main members merkle parties piece policy sha2 verdict verify words)
files=()
for file in node/web/check/js/*.js; do
	[[ " ${untyped[*]} " == *" $(basename "$file" .js) "* ]] || files+=("$file")
done

tools=scripts/js/node_modules/.bin
[ -x $tools/tsc ] && [ -d scripts/js/node_modules/typescript-eslint ] || npm ci --prefix scripts/js --ignore-scripts --no-audit --no-fund
$tools/eslint --config scripts/js/eslint.config.js "${files[@]}"

# tsc follows imports, so it also reports the untyped modules. Only their type errors are ignored: after a syntax
# error (TS1xxx, TS8xxx), tsc checks no types at all. Indented lines continue an error.
ignored="^node/web/check/js/($(IFS='|' && echo "${untyped[*]}"))[.]js[(][0-9,]+[)]: error TS(2|7|18)[0-9][0-9][0-9]:"
status=0
output=$($tools/tsc --checkJs --allowJs --noEmit --strict --pretty false --target es2022 --module es2022 --lib es2022 --typeRoots none \
	"${files[@]}" 2>&1) || status=$?
errors=$(awk -v ignored="$ignored" '!/^ / { skip = $0 ~ ignored } !skip' <<<"$output")
if [[ $status -gt 2 || $status -ne 0 && (-n $errors || -z $output) ]]; then
	printf '%s\ntsc exited with status %d\n' "$errors" "$status" >&2
	exit 1
fi

shop=(cmd/custody/internal/web/{assets/start,shop/assets/{scan,picker,grid,columns},site/assets/{live,progress}}.js scripts/site/book/manual.js)
$tools/eslint --config scripts/js/eslint.config.js --global document,window,fetch,setTimeout,clearTimeout,location,addEventListener,DOMParser,AbortSignal "${shop[@]}"
$tools/tsc --checkJs --allowJs --noEmit --strict --target es2022 --module es2022 --moduleDetection force --lib es2022,dom,dom.iterable --typeRoots none "${shop[@]}"

$tools/openapi-typescript cmd/custody/internal/web/api/openapi.json --output scripts/js/generated/api.d.ts >/dev/null
$tools/eslint --config scripts/js/eslint.config.js scripts/js/story.js
$tools/tsc --checkJs --allowJs --noEmit --strict --skipLibCheck --target es2022 --module nodenext --typeRoots scripts/js/node_modules/@types --types node scripts/js/story.js

# The build of the TypeScript package generates its types and runs tsc, also on its tests.
library=node/client/typescript
npm ls --prefix $library >/dev/null 2>&1 || npm ci --prefix $library --ignore-scripts --no-audit --no-fund
npm run --silent --prefix $library build
examples=scripts/first/typescript
(cd $examples && npm install --silent --ignore-scripts --no-audit --no-fund)
$library/node_modules/.bin/tsc --project $examples
$tools/eslint --config scripts/js/eslint.typescript.config.js $library/{src,test}/*.ts $examples/*.ts
$tools/eslint --config scripts/js/eslint.config.js $library/{.,verifier}/*.js
$tools/tsc --checkJs --allowJs --noEmit --strict --skipLibCheck --target esnext --module nodenext --typeRoots scripts/js/node_modules/@types --types node $library/{build,verifier/sha2}.js
npm test --silent --prefix $library
