// Places in the picture of a system. Messages travel inside the ring of servers, and the servers' labels are outside.
// A box has a centre (x, y), half a width (w) and half a height (h).

const wide = 440, high = 372;

// gap is the room between two boxes. It is negative if they overlap.
const gap = (a, b) => Math.max(Math.abs(a.x - b.x) - a.w - b.w, Math.abs(a.y - b.y) - a.h - b.h);

// placeServers returns the boxes of so many servers of radius r, with their timers.
function placeServers(count, r) {
  const angles = Array.from({ length: count }, (_, i) => (2 * Math.PI * i) / count), margin = count > 7 ? 54 : 70;
  const rx = count === 4 || count > 6 ? 120 : 138, ry = (high - 2 * margin) / Math.max(1, ...angles.map((a) => 1 - Math.cos(a)));
  return angles.map((a) => ({ x: wide / 2 + Math.sin(a) * rx, y: margin + (1 - Math.cos(a)) * ry, w: r + 6, h: r + 6 }));
}

// placeLabels returns a box beside each server. It points away from the ring as far as the picture has room.
function placeLabels(servers, w, h) {
  const taken = [...servers];
  for (const [i, a] of servers.entries()) {
    for (const b of servers.slice(i + 1)) for (let k = 0.1; k < 0.95; k += 0.05) taken.push({ x: a.x + (b.x - a.x) * k, y: a.y + (b.y - a.y) * k, w: 12, h: 12 });
  }
  return servers.map((s, i) => {
    const out = (2 * Math.PI * i) / servers.length;
    let best = { cost: Infinity };
    for (let turn = -1.5; turn <= 1.5; turn += 1 / 16) {
      const dx = Math.sin(out + turn), dy = -Math.cos(out + turn), far = Math.min((s.w + w) / Math.abs(dx), (s.h + h) / Math.abs(dy));
      const box = { x: s.x + dx * far, y: s.y + dy * far, w, h };
      box.cost = Math.abs(turn) + Math.max(0, Math.abs(box.x - wide / 2) + w - wide / 2 - 8) * 3 - Math.min(0, ...taken.map((other) => gap(box, other)));
      if (box.cost < best.cost) best = box;
    }
    taken.push(best);
    return best;
  });
}
