import { Form, Input, InputNumber, type InputNumberProps, Radio } from 'antd';
import { useI18n } from '../i18n/index.js';
import { parseDuration, parseTime, printTime, timePlaceholder } from '../i18n/times.js';

interface FieldProps {
  readonly name: string;
  readonly label: string;
  readonly hint?: string;
  readonly required?: boolean;
}

const itemOf = ({ name, label, hint, required }: FieldProps) => ({ name, label, extra: hint, rules: required ? [{ required }] : [] });
/** The API refuses empty strings and `null`, which cleared inputs hold. */
const omitEmpty = (value: unknown) => (value === '' || value === null ? undefined : value);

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

export const IntegerField = ({
  min = 1,
  max,
  placeholder,
  ...props
}: FieldProps & Pick<InputNumberProps, 'min' | 'max' | 'placeholder'>) => (
  <Form.Item {...itemOf(props)} normalize={omitEmpty}>
    <InputNumber min={min} max={max} placeholder={placeholder} precision={0} controls={false} />
  </Form.Item>
);

/** `choices` has the label of each value. */
export const ChoiceField = ({ choices, ...props }: FieldProps & { choices: Readonly<Record<string, string>> }) => (
  <Form.Item {...itemOf(props)}>
    <Radio.Group aria-label={props.label} options={Object.entries(choices).map(([value, label]) => ({ value, label }))} />
  </Form.Item>
);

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
