"""Runs the script in the first argument. The SDK would otherwise find its own address by connecting a socket to a public one."""
import runpy
import sys

from rocketmq.v5.util import Misc

assert Misc._Misc__LOCAL_IP is None
Misc._Misc__LOCAL_IP = "127.0.0.1"
del sys.argv[0]
runpy.run_path(sys.argv[0], run_name="__main__")
