/**
 * Signals hold the state that several components share. Code that reads the `value` of a signal is run again when that
 * value changes: a component is rendered, an effect is called, and a computed signal is evaluated at its next read.
 * `peek()` reads the value without that subscription.
 */

/** Records the signals that a piece of code reads, and calls `onChange` when one of them changes. */
export class Watcher {
  /** The watcher whose code is running. */
  static current: Watcher | undefined;

  readonly sources = new Set<Set<Watcher>>();

  constructor(readonly onChange: () => void) {}

  /** Unsubscribes from all signals. */
  clear(): void {
    this.sources.forEach((watchers) => watchers.delete(this));
    this.sources.clear();
  }
}

/** Runs code, and replaces the watcher's subscriptions by the signals that the code reads. */
function runWith<T>(watcher: Watcher | undefined, code: () => T): T {
  const outer = Watcher.current;
  watcher?.clear();
  Watcher.current = watcher;
  try {
    return code();
  } finally {
    Watcher.current = outer;
  }
}

const pendingEffects = new Set<() => void>();
let openBatches = 0;

/** Runs code that changes several signals. Effects run afterwards, so they see all of the changes together. */
export function batch(code: () => void): void {
  openBatches++;
  try {
    code();
  } finally {
    try {
      // The batch stays open, so an effect that changes a signal only adds to this queue.
      for (const run of openBatches === 1 ? pendingEffects : []) {
        pendingEffects.delete(run);
        run();
      }
    } finally {
      openBatches--;
    }
  }
}

/** Runs code now, and after each change of a signal that it has read. Returns a function that stops the effect. */
export function effect(code: () => void): () => void {
  let isStopped = false;
  const watcher = new Watcher(() => pendingEffects.add(run));
  function run(): void {
    if (!isStopped) runWith(watcher, code);
  }
  batch(run);
  return () => {
    isStopped = true;
    watcher.clear();
  };
}

export abstract class ReadonlySignal<T> {
  private readonly watchers = new Set<Watcher>();

  abstract peek(): T;

  get value(): T {
    if (Watcher.current) {
      this.watchers.add(Watcher.current);
      Watcher.current.sources.add(this.watchers);
    }
    return this.peek();
  }

  /** Calls the listener now, and after each change. Returns a function that unregisters the listener. */
  subscribe(listener: (value: T) => void): () => void {
    return effect(() => {
      const value = this.value;
      runWith(undefined, () => listener(value));
    });
  }

  protected notifyWatchers(): void {
    batch(() => this.watchers.forEach((watcher) => watcher.onChange()));
  }
}

export class Signal<T> extends ReadonlySignal<T> {
  constructor(private current: T) {
    super();
  }

  peek(): T {
    return this.current;
  }

  override get value(): T {
    return super.value;
  }

  override set value(next: T) {
    if (next !== this.current) {
      this.current = next;
      this.notifyWatchers();
    }
  }
}

class Computed<T> extends ReadonlySignal<T> {
  private cached: { readonly value: T } | undefined;

  private readonly watcher = new Watcher(() => {
    this.cached = undefined;
    this.notifyWatchers();
  });

  constructor(private readonly compute: () => T) {
    super();
  }

  peek(): T {
    this.cached ??= { value: runWith(this.watcher, this.compute) };
    return this.cached.value;
  }
}

export function signal<T>(initial: T): Signal<T> {
  return new Signal(initial);
}

/** Returns a signal that is derived from others. It stays subscribed to them, so create it once, not in a component. */
export function computed<T>(compute: () => T): ReadonlySignal<T> {
  return new Computed(compute);
}
