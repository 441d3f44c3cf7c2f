import type { Recording } from '../../api/models';
import { count, t, type Text } from '../../text';
import { seconds } from '../Playback';
import { lastAt, nameOf, now, shown, word } from './comparison';
import { Diagram, lookAt, roleOf } from './Diagram';
import { disturbancesOf } from './narration';

const GRID_COLUMNS = 50;
const LOG_SHOWN = 10;
const EVENTS_SHOWN = 60;
/** The notes that are about the whole run, whichever node has caused them. */
const OF_OBSERVER = /^(violation\.|gossip\.(?!refutes))/;
const BELIEFS: Record<string, Text> = {
  a: 'compare.alive', s: 'compare.suspected', f: 'compare.failed', l: 'compare.left',
};

/** What each of many nodes believes, as one path of squares for each belief. */
function Grid(props: { cells: string }) {
  const cells = [...props.cells];
  const squares = (belief: string) =>
    cells.map((each, i) => (each === belief ? `M${i % GRID_COLUMNS} ${Math.floor(i / GRID_COLUMNS)}h.8v.8h-.8z` : ''));
  return (
    <div class="stage-grid">
      <svg viewBox={`0 0 ${GRID_COLUMNS} ${cells.length / GRID_COLUMNS}`} aria-hidden="true">
        {Object.keys(BELIEFS).map((each) => <path key={each} class={each} d={squares(each).join('')} />)}
      </svg>
      <p>
        {t('compare.beliefs')}
        {Object.entries(BELIEFS).map(([each, name]) => (
          <span key={each} class={each}>{t(name)} {cells.filter((cell) => cell === each).length}</span>
        ))}
      </p>
    </div>
  );
}

function Nodes(props: { recording: Recording }) {
  return (
    <table class="stage-nodes">
      <tbody>
        {props.recording.layout.nodes.map((node) => {
          const look = lookAt(props.recording, node);
          const log = look?.view.log ?? [];
          return (
            <tr key={node} class={look?.status === 'down' ? 'quiet' : ''}>
              <th scope="row">{nameOf(node)}</th>
              <td>{roleOf(look)}</td>
              <td>
                {look?.view.state && <code>{look.view.state}</code>}
                {log.length > LOG_SHOWN && '⋯'}
                {log.slice(-LOG_SHOWN).map((entry, i) => (
                  <span key={i} class={entry.endsWith('?') ? 'entry' : 'entry final'}>{entry}</span>
                ))}
              </td>
            </tr>
          );
        })}
      </tbody>
    </table>
  );
}

function Events(props: { recording: Recording; showsMessages: boolean }) {
  const name = props.recording.grids.length > 0 ? String : nameOf;
  const notes = props.recording.notes.map((note) => ({
    at: note.at,
    node: note.node === 0 || OF_OBSERVER.test(note.text) ? '' : name(note.node),
    text: word(note.text, note.values),
    style: note.text.startsWith('violation.') ? 'mistake' : '',
  }));
  const faults = disturbancesOf(shown.value?.setup.moves ?? [], props.recording.layout.nodes, nameOf).map((each) => ({
    at: each.at,
    node: each.targets.join(', '),
    text: t(`compare.did.${each.action}`),
    style: 'warn',
  }));
  const messages = (props.showsMessages ? props.recording.messages : [])
    .filter((each) => each.kind !== 'background' && each.sent <= now.value)
    .slice(-EVENTS_SHOWN)
    .map((each) => ({
      at: each.sent,
      node: `${nameOf(each.from)} ${each.isLost ? '⇏' : '→'} ${nameOf(each.to)}`,
      text: each.label,
      style: 'mono quiet',
    }));
  const seen = [...faults, ...notes, ...messages].filter((each) => each.at <= now.value).sort((a, b) => a.at - b.at);
  return (
    <div class="happenings lab-notes">
      <ol tabIndex={0} aria-label={t('events.title')}>
        {seen.slice(-EVENTS_SHOWN).reverse().map((each, i) => (
          <li key={i} class={each.style}><time>{seconds(each.at)}</time> <b>{each.node}</b> {each.text}</li>
        ))}
      </ol>
    </div>
  );
}

/** One model at the displayed time. */
export function Side(props: {
  model: string;
  recording: Recording;
  picked: number;
  pick: (node: number) => void;
  showsMessages: boolean;
}) {
  const { recording } = props;
  const tally = lastAt(recording.tallies, now.value);
  const cells = lastAt(recording.grids, now.value)?.cells;
  const broken = recording.notes.find((note) => note.text.startsWith('violation.') && note.at <= now.value);
  return (
    <>
      <p class={broken ? 'verdict mistake' : 'verdict'} role="status">
        {broken ? `✗ ${seconds(broken.at)}: ${word(broken.text, broken.values)}` : `✓ ${t('compare.holds')}`}
      </p>
      {cells && <Grid cells={cells} />}
      <Diagram recording={recording} picked={props.picked} pick={props.pick} />
      <p class="number" data-test="counts">
        {t('compare.counts', {
          messages: count(tally?.messages ?? 0),
          rounds: count(tally?.rounds ?? 0),
          background: count(tally?.background ?? 0),
        })}
      </p>
      <Nodes recording={recording} />
      <Events recording={recording} showsMessages={props.showsMessages} />
      <p class="quiet">{word(`legend.${props.model.split(',')[0]}`)}</p>
    </>
  );
}
