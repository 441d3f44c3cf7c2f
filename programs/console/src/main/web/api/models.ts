/** Types of the lab's models of protocols. The member runs a model from its start for each request. */

export const RUN_MILLIS = 20_000;
export const MOVES_MAX = 300;

export const ACTIONS = [
  'crash', 'start', 'pause', 'resume', 'jump', 'cut', 'join', 'slow', 'fast', 'write', 'read',
] as const;

export interface StageMove {
  /** Virtual milliseconds. */
  readonly at: number;
  readonly action: (typeof ACTIONS)[number];
  readonly a: number;
  /** The other end of a link; otherwise 0. */
  readonly b: number;
}

/** All that determines a run. */
export interface Setup {
  /** One or two, each a name with the options that are not the usual, such as `quorum,r:1`. */
  readonly models: readonly string[];
  readonly seed: number;
  readonly moves: readonly StageMove[];
}

export interface CompareRequest extends Setup {
  readonly kind: 'compare';
  readonly timeline: number;
  readonly wantsCatalog: boolean;
}

export interface Flight {
  readonly from: number;
  readonly to: number;
  readonly sent: number;
  readonly arrives: number;
  readonly isLost: boolean;
  readonly kind: 'round' | 'reply' | 'background';
  readonly label: string;
}

export interface Look {
  readonly at: number;
  readonly node: number;
  readonly status: 'up' | 'paused' | 'down';
  readonly view: { readonly role: string; readonly state: string; readonly log: readonly string[] };
}

export interface StageNote {
  readonly at: number;
  readonly node: number;
  readonly text: string;
  readonly values: readonly string[];
}

export interface Recording {
  readonly layout: {
    readonly nodes: readonly number[];
    readonly writers: readonly number[];
    readonly write: string;
    readonly readers: readonly number[];
  };
  readonly messages: readonly Flight[];
  readonly views: readonly Look[];
  readonly notes: readonly StageNote[];
  readonly tallies: readonly { at: number; messages: number; rounds: number; background: number }[];
  /** One letter for each of many nodes. */
  readonly grids: readonly { at: number; cells: string }[];
}

export interface ModelOption {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  readonly usual: number;
  readonly isWrong: boolean;
}

type ScenarioTexts = Readonly<Record<'title' | 'text' | 'watch' | 'question' | 'answer', string>>;

export interface Scenario {
  readonly name: string;
  readonly group: string;
  readonly models: readonly string[];
  readonly seed: number;
  readonly en: ScenarioTexts;
  readonly zh: ScenarioTexts;
}

export interface Catalog {
  readonly models: Readonly<Record<string, readonly ModelOption[]>>;
  readonly scenarios: readonly Scenario[];
  readonly moves: Readonly<Record<string, readonly StageMove[]>>;
  readonly texts: Readonly<Record<string, Readonly<Record<'en' | 'zh', string>>>>;
}

export interface Comparison {
  readonly timeline: number;
  readonly recordings: readonly Recording[];
  readonly catalog?: Catalog;
}

/** Encodes a setup for the address of the page. */
export function encodeSetup(setup: Setup): Record<string, string> {
  const moves = setup.moves.map((move) => [move.at, ACTIONS.indexOf(move.action), move.a, move.b].join('.'));
  return { models: setup.models.join(' '), run: [setup.seed, ...moves].join('_') };
}

/** Returns null if the address has no valid setup. The member checks the models. */
export function decodeSetup(address: URLSearchParams): Setup | null {
  const [models, run] = [address.get('models') ?? '', address.get('run') ?? ''];
  if (!/^[\w,:-]+( [\w,:-]+)?$/.test(models) || !/^\d{1,9}(_\d{1,5}\.(10|\d)\.[1-8]\.[0-8])*$/.test(run)) return null;
  const [seed, ...rest] = run.split('_');
  const moves = rest.map((text) => {
    const [at = 0, action = 0, a = 1, b = 0] = text.split('.').map(Number);
    return { at, action: ACTIONS[action] ?? 'write', a, b };
  });
  return { models: models.split(' '), seed: Number(seed), moves };
}
