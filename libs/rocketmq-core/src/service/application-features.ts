/** Apache's defaults switch these features off. `rocketmq dev` and `rocketmq serve` switch them on, so that an application finds the same in both. */
export const applicationFeatures = { enablePropertyFilter: true, traceTopicEnable: true, recallMessageEnable: true } as const;
