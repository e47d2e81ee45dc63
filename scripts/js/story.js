// Plays the story of docs/developer/api.md with a client whose types check.sh generates from the OpenAPI file.
// It takes the variables API and AUTH of that page, and writes declaration.html. The goods are made up.
import { writeFileSync } from 'node:fs';
import { env } from 'node:process';
import createClient from 'openapi-fetch';

/** @type {import('openapi-fetch').Client<import('./generated/api.js').paths>} */
const client = createClient({
  baseUrl: env.API?.replace(/\/v1$/, ''),
  headers: { Authorization: env.AUTH?.replace('Authorization: ', '') },
});

/**
 * Returns the result of a call, or throws its problem.
 * @template T
 * @param {{data?: T, error?: import('./generated/api.js').components['schemas']['Problem']}} answer
 * @returns {T}
 */
function result({ data, error }) {
  if (data === undefined) throw new Error(`${error?.code}: ${error?.detail}`);
  return data;
}

/** @param {string} key */
const once = (key) => ({ header: { 'Idempotency-Key': key } });

result(await client.POST('/v1/items', {
  params: once('R-1'),
  body: {
    stock: 'R-1', name: 'Band', acquired: 'bought-from-non-member', supplier: 'Example Castings',
    goods: { form: 'piece', mass: '4.2g' }, parts: [{ metal: 'gold 18K', mass: '4.2g' }],
  },
}));
for (const [index, { supplier, material }] of result(await client.GET('/v1/gaps')).gaps.entries()) {
  const params = once(`call-${index + 1}`); // each write needs a key of its own
  result(await client.POST('/v1/answers', { params, body: { supplier, material, source: 'recycled', by_phone: true } }));
}
const { id = '' } = result(await client.POST('/v1/declarations', { params: once('paper-1'), body: { items: ['R-1'] } }));
const file = 'declaration.html';
writeFileSync(file, result(await client.GET('/v1/declarations/{id}/{file}', { params: { path: { id, file } }, parseAs: 'text' })));
