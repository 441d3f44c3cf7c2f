import type { ConfigNamespace } from '#api';
import { t } from '../text';
import { PARTS, type Place } from './path';
import { DEFAULT } from './tree';

export interface DialogProps {
  /** The selected namespace, whose place is proposed. */
  beside: ConfigNamespace | null;
  released: (first: ConfigNamespace) => void;
  close: () => void;
}

export function placeBeside(other: ConfigNamespace | null): Place {
  return other ?? { application: '', environment: DEFAULT, cluster: DEFAULT, organisation: DEFAULT };
}

/** The fields for the place of new namespaces. */
export function PlaceFields(props: { value: Place; change: (place: Place) => void }) {
  return (
    <div class="fields">
      {PARTS.map((each) => (
        <label key={each}>
          {t(`configs.${each}`)}
          <input
            required
            spellcheck={false}
            autocomplete="off"
            value={props.value[each]}
            onInput={(event) => props.change({ ...props.value, [each]: event.currentTarget.value })}
          />
        </label>
      ))}
    </div>
  );
}
