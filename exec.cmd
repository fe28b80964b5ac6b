@rem The `exec` of the scripts in package.json, for Windows: cmd.exe has no such command, and finds this file in the current folder.
@rem Elsewhere `exec` replaces the shell, so that a server gets the signals sent to npm, and npm waits until it has stopped.
@%*
