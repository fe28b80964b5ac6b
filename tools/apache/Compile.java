import javax.tools.ToolProvider;

/** Runs javac once for each argument, which has the options and files on separate lines. The compiler's start costs more than a small program. */
public final class Compile {
    private Compile() {
    }

    public static void main(String[] runs) {
        for (String run : runs) {
            if (ToolProvider.getSystemJavaCompiler().run(null, null, null, run.split("\n")) != 0) {
                System.exit(1);
            }
        }
    }
}
