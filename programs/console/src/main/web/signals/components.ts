/** Connects signals to Preact: a component is rendered again when a signal changes that its last render has read. */
import { type Component, options, type VNode } from 'preact';
// Hooks install their callbacks first, so that the effects that they run before a render subscribe to nothing.
import 'preact/hooks';
import { Watcher } from './index';

/** Preact's add-ons use these names: `__r` is called before each render, and `__c` is the component of a node. */
type Node = VNode & { readonly __c?: Component<Props> | null };
type Props = Record<string, unknown>;
const callbacks = options as typeof options & { __r?: (node: Node) => void };

const watchers = new WeakMap<Component<Props>, Watcher>();

function areEqual(a: Props, b: Props): boolean {
  return Object.keys({ ...a, ...b }).every((name) => a[name] === b[name]);
}

function watcherOf(component: Component<Props>): Watcher {
  const existing = watchers.get(component);
  if (existing) return existing;
  const watcher = new Watcher(() => component.forceUpdate());
  watchers.set(component, watcher);
  // A component that reads signals is rendered for a change of its signals, props or state, but not with its parent.
  component.shouldComponentUpdate = (props) => watcher.sources.size === 0 || !areEqual(props, component.props);
  return watcher;
}

const { __r: beforeRender, diffed, unmount } = callbacks;

callbacks.__r = (node) => {
  Watcher.current = undefined;
  beforeRender?.(node);
  Watcher.current = node.__c ? watcherOf(node.__c) : undefined;
  Watcher.current?.clear();
};

callbacks.diffed = (node) => {
  Watcher.current = undefined;
  diffed?.(node);
};

callbacks.unmount = (node: Node) => {
  Watcher.current = undefined;
  if (node.__c) watchers.get(node.__c)?.clear();
  unmount?.(node);
};
