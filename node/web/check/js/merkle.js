// Proofs in the tree of RFC 6962. They list hashes from the bottom, so a walk from the root takes them from the end.
import { same } from './bytes.js';
import { sha256 } from './sha2.js';

const parentHash = (left, right) => left && right && sha256([1], left, right);

function leftSize(size) {
  let left = 1;
  while (2 * left < size) left *= 2;
  return left;
}

export function included(entry, index, proof, checkpoint) {
  const hashes = [...proof];
  function root(at, size) {
    if (size === 1) return sha256([0], entry);
    const left = leftSize(size), sibling = hashes.pop();
    return at < left ? parentHash(root(at, left), sibling) : parentHash(sibling, root(at - left, size - left));
  }
  return index < checkpoint.size && same(root(index, checkpoint.size) ?? [], checkpoint.root) && hashes.length === 0;
}

export function consistent(older, newer, proof) {
  const hashes = [...proof];
  function roots(oldSize, size, leftmost) {
    if (oldSize === size) return Array(2).fill(leftmost ? older.root : hashes.pop());
    const left = leftSize(size), sibling = hashes.pop();
    if (oldSize > left) return roots(oldSize - left, size - left, false).map(root => parentHash(sibling, root));
    const [before, after] = roots(oldSize, left, leftmost);
    return [before, parentHash(after, sibling)];
  }
  if (older.size < 1 || older.size > newer.size) return false;
  const [before = [], after = []] = roots(older.size, newer.size, true);
  return same(before, older.root) && same(after, newer.root) && hashes.length === 0;
}
