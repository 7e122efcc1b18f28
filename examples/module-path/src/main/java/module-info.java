/** An application on the module path. */
module example {
  requires dev.balsa;
}
