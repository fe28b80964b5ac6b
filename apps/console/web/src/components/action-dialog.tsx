import { useMutation } from '@tanstack/react-query';
import { App, Button, type ButtonProps, Flex, Form, Input, Modal } from 'antd';
import { type ReactNode, useId, useRef, useState } from 'react';
import { type Permission, useAllowed } from '../api/permissions.js';
import { useI18n } from '../i18n/index.js';
import { AbsentBrokers } from './absent-brokers.js';
import { ErrorNotice } from './loaded.js';
import { Notice } from './status.js';

interface ActionProps<Values, Result = unknown> {
  readonly needs: Permission;
  /** The text of the button that opens the dialog. */
  readonly label: string;
  readonly title?: string;
  readonly submitLabel?: string;
  readonly button?: ButtonProps;
  readonly danger?: boolean;
  readonly initialValues?: Partial<Values>;
  /** Until this holds, the form cannot be submitted. */
  readonly isReady?: (values: Partial<Values>) => boolean;
  readonly run: (values: Values) => Promise<Result>;
  /** Announced when `run` has succeeded, unless the function returns undefined. */
  readonly success?: string | ((result: Result) => string | undefined);
  readonly onToggle?: (isOpen: boolean) => void;
  readonly children: ReactNode;
}

/** These actions need only one broker, or none. */
const singleTargetActions: readonly Permission['action'][] = ['send', 'checkTransaction', 'changeSettings', 'unblock'];

function ActionForm<Values, Result>({ close, ...props }: ActionProps<Values, Result> & { close: () => void }) {
  const { t } = useI18n();
  const { message } = App.useApp();
  // A second click can come before the next render, or while the dialog fades out.
  const isSubmitted = useRef(false);
  const action = useMutation({
    mutationFn: props.run,
    onSuccess: (result) => {
      const { success = t.common.saved } = props;
      const text = typeof success === 'string' ? success : success(result);
      if (text !== undefined) void message.success(text);
      close();
    },
    onError: () => void (isSubmitted.current = false),
  });
  const [form] = Form.useForm<Values>();
  const isReady = Form.useWatch((values: Values) => props.isReady?.(values), form) ?? props.isReady === undefined;
  const submit = (values: Values) => {
    if (isSubmitted.current) return;
    isSubmitted.current = true;
    action.mutate(values);
  };
  return (
    <Form<Values>
      form={form}
      name={useId()}
      className="stack"
      layout="vertical"
      requiredMark={false}
      initialValues={props.initialValues}
      onFinish={submit}
    >
      {!singleTargetActions.includes(props.needs.action) && <AbsentBrokers />}
      <div className="dialog-fields">{props.children}</div>
      {action.error && <ErrorNotice error={action.error} />}
      <Flex justify="end" gap={8}>
        <Button onClick={close}>{t.common.cancel}</Button>
        <Button type="primary" htmlType="submit" danger={props.danger} disabled={!isReady} loading={action.isPending}>
          {props.submitLabel ?? t.common.save}
        </Button>
      </Flex>
    </Form>
  );
}

/** A button with the form that changes something in the cluster. Only a viewer who may make the change sees it. */
export function ActionDialog<Values, Result = unknown>(props: ActionProps<Values, Result>) {
  const [isOpen, setOpen] = useState(false);
  const [openings, setOpenings] = useState(0);
  if (!useAllowed(props.needs)) return null;
  const open = () => {
    setOpenings(openings + 1);
    setOpen(true);
    props.onToggle?.(true);
  };
  const close = () => {
    setOpen(false);
    props.onToggle?.(false);
  };
  return (
    <>
      <Button danger={props.danger} {...props.button} onClick={open}>
        {props.label}
      </Button>
      {openings > 0 && (
        <Modal
          open={isOpen}
          title={props.title ?? props.label}
          width={580}
          footer={null}
          mask={{ closable: false }}
          destroyOnHidden
          onCancel={close}
        >
          <ActionForm key={openings} {...props} close={close} />
        </Modal>
      )}
    </>
  );
}

export const rowButton: ButtonProps = { type: 'link', size: 'small' };

interface DeleteProps extends Pick<ActionProps<{ force?: boolean }>, 'button' | 'needs' | 'run'> {
  readonly name: string;
  /** What the deletion destroys. */
  readonly loss: string;
  /** Shows the pending messages, which the server deletes only with `force`. */
  readonly children?: ReactNode;
}

export function DeleteDialog({ name, loss, children, ...props }: DeleteProps) {
  const { t } = useI18n();
  return (
    <ActionDialog
      {...props}
      danger
      label={t.common.delete}
      title={t.common.deleteName(name)}
      submitLabel={t.common.delete}
      success={t.common.deleted}
    >
      <Notice tone="warning" title={t.common.irreversible}>
        {loss}
      </Notice>
      {children}
      <Form.Item
        name="confirmation"
        label={t.common.typeName}
        validateTrigger={[]}
        rules={[{ required: true, type: 'enum', enum: [name], message: t.common.nameDiffers }]}
      >
        <Input autoComplete="off" />
      </Form.Item>
    </ActionDialog>
  );
}
