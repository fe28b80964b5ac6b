import { Form, Input, InputNumber, type InputNumberProps, Radio } from 'antd';
import dayjs from 'dayjs';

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

export const IntegerField = ({ min = 1, max, ...props }: FieldProps & Pick<InputNumberProps, 'min' | 'max'>) => (
  <Form.Item {...itemOf(props)} normalize={omitEmpty}>
    <InputNumber min={min} max={max} precision={0} controls={false} />
  </Form.Item>
);

/** `choices` has the label of each value. */
export const ChoiceField = ({ choices, ...props }: FieldProps & { choices: Readonly<Record<string, string>> }) => (
  <Form.Item {...itemOf(props)}>
    <Radio.Group aria-label={props.label} options={Object.entries(choices).map(([value, label]) => ({ value, label }))} />
  </Form.Item>
);

/** The value is local time as text; `toLocalTime` and `fromLocalTime` convert it. */
export const TimeField = (props: FieldProps) => (
  <Form.Item {...itemOf(props)}>
    <Input type="datetime-local" step={1} />
  </Form.Item>
);

export const toLocalTime = (ms: number | string | undefined) => (ms ? dayjs(Number(ms)).format('YYYY-MM-DDTHH:mm:ss') : undefined);
export const fromLocalTime = (text: string | undefined) => (text ? dayjs(text).valueOf() : undefined);

/** The items of a text that commas or spaces separate. */
export const splitList = (text: string | undefined) => text?.split(/[\s,]+/).filter(Boolean);
