import { Form, Input, Radio } from 'antd';
import { useI18n } from '../i18n/index.js';
import { parseDuration, parseTime, printTime, timePlaceholder } from '../i18n/times.js';

interface FieldProps {
  readonly name: string;
  readonly label: string;
  readonly hint?: string;
  readonly required?: boolean;
}

const itemOf = ({ name, label, hint, required }: FieldProps) => ({ name, label, extra: hint, rules: required ? [{ required }] : [] });
/** The API refuses empty strings, which cleared inputs hold. */
const omitEmpty = (value: unknown) => (value === '' ? undefined : value);

export const TextField = (props: FieldProps) => (
  <Form.Item {...itemOf(props)} normalize={omitEmpty}>
    <Input autoComplete="off" />
  </Form.Item>
);

export const PasswordField = (props: FieldProps & { autoComplete: 'current-password' | 'new-password' }) => (
  <Form.Item {...itemOf(props)} normalize={omitEmpty}>
    <Input type="password" autoComplete={props.autoComplete} />
  </Form.Item>
);

/** Ant Design's number field replaces a value that is out of range or has a fraction, and the viewer would not notice that before saving. */
export function IntegerField({ min = 1, max, placeholder, ...props }: FieldProps & { min?: number; max?: number; placeholder?: string }) {
  const { t, format } = useI18n();
  const item = itemOf(props);
  const normalize = (text: string) => (/^\s*\d{1,15}\s*$/.test(text) ? Number(text) : omitEmpty(text));
  const validator = (_: unknown, value?: number | string) =>
    value === undefined || (typeof value === 'number' && value >= min && value <= (max ?? Infinity))
      ? Promise.resolve()
      : Promise.reject(new Error(t.common.integerExpected(format.number(min), max === undefined ? undefined : format.number(max))));
  return (
    <Form.Item {...item} rules={[...item.rules, { validator }]} normalize={normalize}>
      <Input inputMode="numeric" autoComplete="off" placeholder={placeholder} />
    </Form.Item>
  );
}

/** The number in an `IntegerField` of the surrounding form. It is undefined while the field has other text. */
export function useInteger(name: string): number | undefined {
  const value = Form.useWatch<unknown>(name);
  return typeof value === 'number' ? value : undefined;
}

/** `choices` has the label of each value. */
export function ChoiceField({ choices, ...props }: FieldProps & { choices: Readonly<Record<string, string>> }) {
  const { t } = useI18n();
  return (
    <Form.Item {...itemOf(props)} rules={props.required ? [{ required: true, message: t.common.choiceExpected }] : []}>
      <Radio.Group aria-label={props.label} options={Object.entries(choices).map(([value, label]) => ({ value, label }))} />
    </Form.Item>
  );
}

/** A native date field would use the format of the browser's language, and would not accept a time that was copied from a table. */
export function TimeField({ edge, ...props }: FieldProps & { edge?: 'start' | 'end' }) {
  const { t } = useI18n();
  const form = Form.useFormInstance();
  const item = itemOf(props);
  const validator = (_: unknown, text?: string) =>
    text && parseTime(text) === undefined ? Promise.reject(new Error(t.common.timeExpected(printTime(Date.now())))) : Promise.resolve();
  const showAsUnderstood = (text: string) => form.setFieldValue(props.name, toLocalTime(parseTime(text, edge)) ?? text);
  return (
    <Form.Item {...item} rules={[...item.rules, { validator, validateTrigger: [] }]}>
      <Input
        className="time-field"
        autoComplete="off"
        placeholder={timePlaceholder()}
        onBlur={({ target }) => showAsUnderstood(target.value)}
      />
    </Form.Item>
  );
}

/** Its value is the text, which `parseDuration` reads. */
export function DurationField(props: FieldProps) {
  const { t } = useI18n();
  const item = itemOf(props);
  const validator = (_: unknown, text?: string) =>
    text?.trim() && parseDuration(text) === undefined ? Promise.reject(new Error(t.common.durationExpected)) : Promise.resolve();
  return (
    <Form.Item {...item} rules={[...item.rules, { validator, validateTrigger: [] }]}>
      <Input autoComplete="off" placeholder="30s, 5m, 1h30m" />
    </Form.Item>
  );
}

export const toLocalTime = (ms: number | string | undefined) => (ms ? printTime(Number(ms)) : undefined);

/** The items of a text that commas or spaces separate. */
export const splitList = (text: string | undefined) => text?.split(/[\s,]+/).filter(Boolean);
