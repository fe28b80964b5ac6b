import org.apache.rocketmq.remoting.RPCHook;

/** The keys in the system properties accessKey and secretKey. Uses reflection, because the client of 4.9 lacks the classes that sign. */
final class Login {
    private Login() {
    }

    /** Returns null without keys. */
    static RPCHook hook() {
        String accessKey = System.getProperty("accessKey");
        if (accessKey == null) {
            return null;
        }
        try {
            Class<?> keys = Class.forName("org.apache.rocketmq.acl.common.SessionCredentials");
            return (RPCHook) Class.forName("org.apache.rocketmq.acl.common.AclClientRPCHook").getConstructor(keys)
                .newInstance(keys.getConstructor(String.class, String.class).newInstance(accessKey, System.getProperty("secretKey")));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
